// The texts of templates and data sets.
import type { Texts } from ".";

export default {} satisfies Texts;
