export { contentsOf, type Received, receivedBy } from "../../../config/model/features/requests";
