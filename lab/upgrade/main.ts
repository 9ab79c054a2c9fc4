import { labCommand } from "../labCommand";

labCommand("upgrade", "released/cli/upgrade/main.ts");
