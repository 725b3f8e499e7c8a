// The texts of signing in and tokens.
import type { Texts } from ".";

export default {} satisfies Texts;
