import type { Drill } from "../../harness/drill";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import {
  becomesHealthy,
  rendered,
  sectionsWith,
  sqlOf,
} from "../../grounds/realNode/postgres/deployment";
import { backUp } from "./hybrid";

/** The major version, and the rows that were written before the upgrade. */
export const albums =
  "SELECT current_setting('server_version_num')::int / 10000, string_agg(name, ' ') FROM albums";

export const upgrade: Drill<RealNodeStage> = {
  name: "major upgrade",
  description: "both clusters go from PostgreSQL 17 to 18, by the steps of the manual",
  run: async (context) => {
    const clients = ["chat-bot", "photos"].map((app) => sqlOf(context, app));
    const inBoth = (sql: string) => Promise.all(clients.map((client) => client(sql)));
    await inBoth("CREATE TABLE albums AS SELECT 'summer' AS name");
    context.check("before", await inBoth(albums), ["17|summer", "17|summer"]);
    await backUp(context);
    await context.stage.apply(await rendered(sectionsWith()));
    await context.eventually("after", ["18|summer", "18|summer"], () => inBoth(albums), 600);
    await becomesHealthy(context, "postgres", 3);
    await becomesHealthy(context, "photos-db", 1);
    await backUp(context);
    context.check("writes", await inBoth("INSERT INTO albums VALUES ('winter')"), ["", ""]);
  },
};
