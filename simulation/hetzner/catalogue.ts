import type { PriceRegion } from "../../config/model/cost/priceTable";
import { regionOf } from "../../config/model/cost/regions";
import { type ServerType, serverTypes } from "../../config/sections/values/serverTypes";
import { type HetznerCloud, invalidInput } from "./cloud";
import type { Image, Labels } from "./objects";

/** The server type. @throws VendorError if the location does not offer it */
export function serverTypeAt(name: string, location: string): ServerType {
  const type = Object.entries(serverTypes).find(([known]) => known === name)?.[1];
  const region = regionOf(location);
  if (type === undefined) throw invalidInput("server_type", `'${name}' does not exist`);
  if (region === undefined) throw invalidInput("location", `'${location}' does not exist`);
  const regions: readonly PriceRegion[] = type.soldIn;
  if (!regions.includes(region)) {
    throw invalidInput("server_type", `${name} is not available in ${location}`);
  }
  return type;
}

/** Images of Hetzner, with the ids 1, 2, … */
export const systemImages: readonly string[] = [
  "ubuntu-22.04",
  "ubuntu-24.04",
  "debian-11",
  "debian-12",
  "debian-13",
];

/** Id of an image, from its id or name. @throws VendorError if it does not exist */
export function imageIdOf(cloud: HetznerCloud, image: string): number {
  const id = systemImages.includes(image) ? systemImages.indexOf(image) + 1 : Number(image);
  return id > 0 && id <= systemImages.length ? id : cloud.get("image", id).id;
}

const talosImageSizeGb = 0.1;

/** The newest snapshot with these labels. */
export const snapshotWith = (cloud: HetznerCloud, labels: Labels): Image | undefined =>
  cloud
    .all("image")
    .findLast((image) =>
      Object.entries(labels).every(([key, value]) => image.labels[key] === value),
    );

/** Adds a Talos snapshot that the owner has created, unless one has these labels. */
export function addSnapshot(cloud: HetznerCloud, labels: Labels): void {
  if (snapshotWith(cloud, labels) !== undefined) return;
  const [name, created] = [`Talos ${labels["version"] ?? ""}`, new Date().toISOString()];
  cloud.add("image", { name, labels, created, sizeGb: talosImageSizeGb });
}
