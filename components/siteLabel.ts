/** The path in release 0.1.0. */
export { onSite, siteLabelKey } from "../config/siteLabel";
