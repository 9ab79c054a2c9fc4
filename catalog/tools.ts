/** Creates the Talos snapshot at Hetzner. Tools that can be built have their versions in `tools/go/<name>/go.mod`. */
// renovate: datasource=github-releases depName=apricote/hcloud-upload-image
export const imageUploaderVersion = "v1.5.0";

/** Hetzner's command line, for the runbooks. */
// renovate: datasource=github-releases depName=hetznercloud/cli
export const hcloudCliVersion = "v1.72.1";
