/** Hetzner storage classes of this program. */
export const hetznerStorageClasses: readonly string[] = ["hcloud-volumes"];
