import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { exampleInput } from "../../support/examples";

type Bucket = Readonly<Record<string, unknown>>;

const resultOf = (backup: Bucket) => validate({ ...exampleInput("one-vps"), backup }, features);

/** The bucket after an owner has run each printed fix. */
function afterFixes(backup: Bucket, rounds = 3): Bucket {
  const { problems, warnings } = resultOf(backup);
  const changes = [...problems, ...warnings]
    .filter(({ path }) => path.startsWith("backup."))
    .map((problem) => problem.remedy)
    .flatMap((remedy) => ("changes" in remedy ? remedy.changes : [{ path: "no value", value: 1 }]))
    .map(({ path, value }) => [path.replace("backup.", ""), value] as const);
  const fixed = { ...backup, ...Object.fromEntries(changes) };
  return changes.length === 0 || rounds === 0 ? fixed : afterFixes(fixed, rounds - 1);
}

const r2 = `${"0a".repeat(16)}.r2.cloudflarestorage.com`;

it.each<[endpoint: string, bucket: string, host: string, region?: string]>([
  ["s3.us-west-004.backblazeb2.com", "Photos", "s3.us-west-004.backblazeb2.com", "us-west-004"],
  ["photos.fsn1.your-objectstorage.com", "photos", "fsn1.your-objectstorage.com", "fsn1"],
  [
    "https://photos.s3.eu-west-1.amazonaws.com/",
    "s3://photos/old/",
    "s3.eu-west-1.amazonaws.com",
    "eu-west-1",
  ],
  [
    "https://f003.backblazeb2.com/file/Photos/a.jpg",
    "photos",
    "s3.eu-central-003.backblazeb2.com",
    "eu-central-003",
  ],
  [
    "https://us-east-1.console.aws.amazon.com/s3/buckets/photos?region=eu-west-1&tab=objects",
    "photos",
    "s3.eu-west-1.amazonaws.com",
    "eu-west-1",
  ],
  ["https://s3.amazonaws.com/photos", "arn:aws:s3:::photos", "s3.amazonaws.com"],
  ["https://photos.s3.fr-par.scw.cloud", "other", "s3.fr-par.scw.cloud", "fr-par"],
  ["https://photos.s3.gra.io.cloud.ovh.net/", "photos/", "s3.gra.io.cloud.ovh.net", "gra"],
  [`https://${r2}/photos`, `https://${r2}/photos`, r2],
  ["https://photos.fra1.digitaloceanspaces.com", "photos", "fra1.digitaloceanspaces.com"],
  ["https://photos.fra1.cdn.digitaloceanspaces.com", "photos", "fra1.digitaloceanspaces.com"],
  ["https://photos.s3.eu-central-3.ionoscloud.com", "photos", "s3.eu-central-3.ionoscloud.com"],
  ["https://photos.s3-eu-central-1.ionoscloud.com", "photos", "s3-eu-central-1.ionoscloud.com"],
  ["https://photos.sos-ch-gva-2.exo.io", "photos", "sos-ch-gva-2.exo.io"],
  ["https://nas.example.net:9000/photos/", "photos", "nas.example.net:9000"],
])("the fixes of %s and %s lead to the right values", (...[endpoint, bucket, host, region]) => {
  expect(afterFixes({ endpoint, bucket })).toEqual({
    endpoint: `https://${host}`,
    bucket: "photos",
    region,
  });
});

it.each([
  ["https://photos.fsn1.your-objectstorage.com", false],
  ["https://nas.example.net/photos", true],
  ["https://s3.fr-par.scw.cloud", true],
])("%s is accepted: %s", (endpoint, isAccepted) => {
  expect(resultOf({ endpoint, bucket: "photos" }).settings !== undefined).toBe(isAccepted);
});

it.each(["https://photos.example.net", "https://example.net/storage/v1/s3", `https://${r2}/`])(
  "%s needs no fix",
  (endpoint) => {
    expect(afterFixes({ endpoint, bucket: "photos" })).toEqual({ endpoint, bucket: "photos" });
  },
);
