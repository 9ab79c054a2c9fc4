import path from "node:path";
import { projectDirectory } from "../base/root";

/** Directory of the tools that `make setup` installs. */
export const toolDirectory = path.join(projectDirectory(), ".tools", "bin");
