import { serverConfiguration } from "../../../../components/galeraDns/galera/serverConfiguration";

const settings = { version: "11.8.8", bufferPoolMiB: 256, maxConnections: 200 };

const optionsOf = (text: string): Readonly<Record<string, string>> =>
  Object.fromEntries(
    text
      .split("\n")
      .filter((line) => line.includes("="))
      .map((line) => line.split("=")),
  ) as Record<string, string>;

describe("MariaDB configuration of a Galera node", () => {
  const options = optionsOf(serverConfiguration(settings));

  it("answers reads without quorum", () => {
    expect(options["wsrep_dirty_reads"]).toBe("ON");
  });

  it("flushes each commit to disk", () => {
    expect(options["innodb_flush_log_at_trx_commit"]).toBe("1");
  });

  it("does not resolve client names", () => {
    expect(options["skip_name_resolve"]).toBe("ON");
  });

  it("sets buffer pool and connections", () => {
    expect(options).toMatchObject({ innodb_buffer_pool_size: "256M", max_connections: "200" });
  });

  it.each([
    ["10.11.7", undefined],
    ["10.11.8", "ON"],
    ["11.8.8", "ON"],
  ])("sets innodb_snapshot_isolation for MariaDB %s to %s", (version, expected) => {
    expect(
      optionsOf(serverConfiguration({ ...settings, version }))["innodb_snapshot_isolation"],
    ).toBe(expected);
  });

  it("sets no option that mariadb-operator sets", () => {
    const operatorOptions =
      /^(wsrep_(on|cluster|node|provider|sst|slave)|binlog_format|bind_address)/;
    expect(Object.keys(options).filter((name) => operatorOptions.test(name))).toEqual([]);
  });

  it("has all options in the section [mariadb]", () => {
    expect(serverConfiguration(settings)).toMatch(/^\[mariadb\]\n(\w+=\S+\n)+$/);
  });
});
