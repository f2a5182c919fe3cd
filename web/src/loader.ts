/** Unpacks and starts the page's script, which is less than half as large when it is compressed. */

import packed from "../node_modules/.build/bundle.js.gz";
import { bytesOf, gunzipped } from "./data";

const script = document.createElement("script");
script.type = "module";
script.textContent = new TextDecoder().decode(await gunzipped(bytesOf(packed)));
document.body.append(script);
