// The screens of a single machine. The page fetches them as one script, when the first is opened.
export { MachineScreen } from "./machine";
export { MachineForm } from "./machine_form";
