// The texts of organisations and their members.
import type { Texts } from ".";

export default {} satisfies Texts;
