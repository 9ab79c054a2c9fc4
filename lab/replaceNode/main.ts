import { labCommand } from "../labCommand";

labCommand("replace-node", "released/cli/replaceNode/main.ts");
