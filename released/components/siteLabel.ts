export { onSite, siteLabelKey } from "../../config/base/kubernetes/siteLabel";
