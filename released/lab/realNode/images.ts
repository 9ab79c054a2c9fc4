export {
  assemble,
  fullName,
  type Image,
  packagesOf,
} from "../../../drills/grounds/realNode/images";
