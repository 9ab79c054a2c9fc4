export { onSite, siteLabelKey } from "../../config/siteLabel";
