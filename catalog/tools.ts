/** Creates the Talos snapshot at Hetzner. The other tools have their versions in `tools/<name>/go.mod`. */
// renovate: datasource=github-releases depName=apricote/hcloud-upload-image
export const imageUploaderVersion = "v1.5.0";
