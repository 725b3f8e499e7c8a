// The bundler turns JSX into calls of these two. They make a smaller page than Preact's automatic runtime does.
export { Fragment, h } from "preact";
