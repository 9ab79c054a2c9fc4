import { images } from "../../../../../catalog/images";
import type { Image } from "../images";

/** For applications with `templates`. */
export const busyboxImage: Image = { name: images.busybox };
