import { schemaStatements, tables } from "../../../../components/galeraDns/galera/schema";

// The dns drill compares every column with the schema that PowerDNS ships.
describe("PowerDNS schema", () => {
  it("has the seven tables of the MySQL backend", () => {
    expect(tables.map(({ name }) => name).toSorted()).toEqual([
      "comments",
      "cryptokeys",
      "domainmetadata",
      "domains",
      "records",
      "supermasters",
      "tsigkeys",
    ]);
  });

  it.each(tables)("uses InnoDB and a primary key for $name, as Galera requires", (table) => {
    const { name, primaryKey } = table;
    const statement = schemaStatements().find((text) => text.includes(`\`${name}\` (`));
    expect(primaryKey.length).toBeGreaterThan(0);
    expect(statement).toContain("PRIMARY KEY (`");
    expect(statement).toContain("ENGINE=InnoDB");
  });

  it("creates only missing tables", () => {
    for (const statement of schemaStatements()) {
      expect(statement).toMatch(/^CREATE TABLE IF NOT EXISTS /);
    }
  });

  it.each(tables)("indexes only existing columns of $name", ({ columns, indexes, primaryKey }) => {
    const names = columns.map(([name]) => name);
    const indexed = [...primaryKey, ...(indexes ?? []).flatMap((index) => index.columns)];
    expect(indexed.filter((name) => !names.includes(name))).toEqual([]);
  });
});
