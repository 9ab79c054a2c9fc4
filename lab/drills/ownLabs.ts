import { type Drill, type DrillContext, problemsOf, runDrill } from "./drill";
import { Stage } from "./stage";

/** Runs drills one after another, each on a new lab. */
export async function onOwnLabs(context: DrillContext, drills: readonly Drill[]): Promise<void> {
  const { options } = context.stage;
  for (const drill of drills) {
    const stage = await Stage.open({ ...options, directory: `${options.directory}-${drill.name}` });
    try {
      const result = await runDrill(drill, stage, (text) => {
        context.measure(drill.name, text.trim());
      });
      context.check(drill.name, problemsOf(result), []);
    } finally {
      await stage.close();
    }
  }
}
