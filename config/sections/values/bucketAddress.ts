/** The hosts of the S3 services of vendors. A group is the region that signs the requests. */
const vendorHosts = [
  String.raw`s3(?:\.dualstack)?[.-]([a-z]+(?:-[a-z]+)+-\d+)\.amazonaws\.com`,
  String.raw`s3\.([a-z0-9-]+)\.(?:backblazeb2\.com|wasabisys\.com|scw\.cloud|io\.cloud\.ovh\.net)`,
  String.raw`([a-z0-9]+)\.your-objectstorage\.com`,
  String.raw`(?:s3\.amazonaws|s3\.wasabisys|storage\.googleapis)\.com`,
  String.raw`[a-z0-9-]+\.(?:(?:cdn\.)?digitaloceanspaces|linodeobjects)\.com`,
  String.raw`s3[.-][a-z0-9-]+\.ionoscloud\.com|sos-[a-z0-9-]+\.exo\.io`,
  String.raw`[0-9a-f]{32}\.(?:[a-z]+\.)?r2\.cloudflarestorage\.com`,
].map((host) => new RegExp(String.raw`^(?:(.+?)\.)??(${host})$`));

/** What the URL of a bucket, as a vendor's console shows it, says about each setting. */
export interface BucketAddress {
  /** The URL of the service, without the bucket. */
  readonly endpoint: string;
  readonly bucket: string | undefined;
  readonly region: string | undefined;
}

/** The regions of Backblaze by the number of their download host. The others are in `us-west`. */
const backblazeRegions: Readonly<Record<string, string>> = {
  "003": "eu-central",
  "005": "us-east",
  "006": "ca-east",
};

/** The S3 URL of the bucket in a page of Amazon's console, or in a download link of Backblaze. Empty for another URL. */
function s3UrlOfPage({ hostname, pathname, searchParams }: URL): string {
  const [, bucket] = /^\/(?:file|s3\/buckets)\/([^/]+)/.exec(pathname) ?? [];
  if (bucket === undefined) return "";
  const [, number] = /^f(\d{3})\.backblazeb2\.com$/.exec(hostname) ?? [];
  if (number !== undefined)
    return `https://s3.${backblazeRegions[number] ?? "us-west"}-${number}.backblazeb2.com/${bucket}`;
  if (!hostname.endsWith("console.aws.amazon.com")) return "";
  const region =
    searchParams.get("region") ?? /^([a-z-]+-\d+)\./.exec(hostname)?.[1] ?? "us-east-1";
  return `https://s3.${region}.amazonaws.com/${bucket}`;
}

/** Undefined for a service of no known vendor, whose host name and path can mean anything. */
export function vendorAddress(given: URL): BucketAddress | undefined {
  const url = URL.parse(s3UrlOfPage(given)) ?? given;
  const [, label, host, region] =
    vendorHosts.map((pattern) => pattern.exec(url.hostname)).find(Boolean) ?? [];
  if (host === undefined) return undefined;
  const endpoint = `${url.protocol}//${host.replace(".cdn.", ".")}`;
  return { endpoint, bucket: label ?? url.pathname.split("/").find(Boolean), region };
}

/** The name in `s3://name/folder`, in an ARN, or in the URL of a vendor's bucket. */
export function bucketNameIn(text: string): string | undefined {
  const url = URL.parse(/^https?:/i.test(text) ? text : `https://${text}`);
  const name =
    (url && vendorAddress(url)?.bucket) ??
    /^(?:\w+:\/\/|arn:\S*:::)?([^/:]+)(?:\/|$)/.exec(text)?.[1];
  return name?.toLowerCase();
}
