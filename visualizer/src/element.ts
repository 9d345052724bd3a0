/** The entry of the npm package. It defines `<quorum-lab>`, and leaves the page's language and focus alone. */
import "./lab.js";
