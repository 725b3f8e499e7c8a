// An image from a registry that needs a login. test_own_code.py describes both in $WORLD.
import { confirm, examine, fill, follow, open, page, press, run, sees, world } from "../support/browser.mjs";

await run({
  async "a wrong login is explained in the form's dialog, and the right one fetches the image for the job"() {
    const [User, Password] = world.login.split(":");
    await open(`http://127.0.0.1:${world.port}/#/new`);
    await page.getByLabel("Token").fill(world.token);
    await press("Sign in");
    await confirm("Fetch from a registry", { Address: world.image, User, Password: "wrong" });
    await sees("Check the address, the user and the password", "dialog [role=alert]");
    await examine("registry");
    await press("Back");
    await confirm("Fetch from a registry", { Password });
    await sees("The image web-2 is ready");
    await press("Close");
    await fill("What to run", "cat /mark");
    await press("Submit");
    await sees("by page", ".log");
  },
  async "it is listed, and removed after a question"() {
    await follow("Images");
    await sees(world.image, "td");
    await confirm("Remove");
    await sees("There is no image yet");
  },
});
