import { homedir } from "node:os";
import { backendFilesRemote } from "../../../cli/backups/state/locks";

describe("the rclone remote of a state backend", () => {
  it.each([
    { url: "file:///srv/state", files: "/srv/state" },
    { url: "file:///srv/my%20state?no_tmp_dir=true", files: "/srv/my state" },
    { url: "file://~/state", files: `${homedir()}/state` },
    {
      url: "s3://bucket/folder?region=eu",
      files: ':s3,provider=AWS,env_auth=true,region="eu":bucket/folder',
    },
    {
      url: "s3://bucket?region=eu&awssdk=v2&profile=state",
      files: ':s3,provider=AWS,env_auth=true,region="eu",profile="state":bucket',
    },
    {
      url: "s3://bucket?region=eu&endpoint=minio.lan:9000&disableSSL=true",
      files: ':s3,provider=Other,env_auth=true,region="eu",endpoint="http://minio.lan:9000":bucket',
    },
    {
      url: "s3://bucket?region=eu&endpoint=https://fsn1.example.net",
      files:
        ':s3,provider=Other,env_auth=true,region="eu",endpoint="https://fsn1.example.net":bucket',
    },
    { url: "https://api.pulumi.com", files: undefined },
    { url: "postgres://host/db", files: undefined },
  ])("for $url is $files", ({ url, files }) => {
    expect(backendFilesRemote(url)).toBe(files);
  });
});
