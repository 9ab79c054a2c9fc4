export { savedByServer } from "../../../config/model/backups/savedByServer";
