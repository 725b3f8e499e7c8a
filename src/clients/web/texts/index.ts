// The texts of single areas. A key stands in one file only; common words are in english.ts and chinese.ts.
import centres from "./centres";
import operating from "./console";
import finance from "./finance";
import lending from "./lending";
import machines from "./machines";
import money from "./money";
import nodes from "./nodes";
import organisations from "./organisations";
import planning from "./planning";
import rentals from "./rentals";
import shop from "./shop";
import selling from "./selling";
import services from "./services";
import signIn from "./sign_in";
import tasks from "./tasks";

export const areaTexts = {
  ...centres,
  ...operating,
  ...finance,
  ...lending,
  ...machines,
  ...money,
  ...nodes,
  ...organisations,
  ...planning,
  ...rentals, ...selling,
  ...services,
  ...shop,
  ...signIn,
  ...tasks,
};
