/** Unpacks and starts the page's script, which is less than half as large when it is compressed. */

import packed from "../node_modules/.build/bundle.js.gz";
import { unpackedText } from "./data";

document.getElementById("page")?.replaceChildren();
// A `file:` address loads no modules, so this script is none, and cannot await.
void unpackedText(packed).then((text) => {
  const script = document.createElement("script");
  script.type = "module";
  script.textContent = text;
  document.body.append(script);
});
