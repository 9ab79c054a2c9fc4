import { messageOf } from "../../../../../base/messageOf";
import { seconds, waitFor } from "../command";
import { type Connection, sql, SqlError } from "../sql";

/** Errors after which a write is certainly not stored: no majority, and a conflict. */
const rejections = new Set([1_047, 1_213]);

/**
 * Writes numbered records continuously, each once, and records which were acknowledged. After an
 * error it uses the next Galera node, as the Service of the primary does.
 */
export class Writer {
  public readonly acknowledged: number[] = [];
  public readonly rejected: number[] = [];
  private lastError = "";
  private isStopping = false;
  private readonly running: Promise<void>;

  public constructor(private readonly targets: readonly Connection[]) {
    this.running = this.run();
  }

  public async stop(): Promise<void> {
    this.isStopping = true;
    await this.running;
  }

  /** Waits for more acknowledged writes, so that a check can detect lost writes. */
  public async more(count = 20): Promise<void> {
    const goal = this.acknowledged.length + count;
    await waitFor(
      () => Promise.resolve(this.acknowledged.length >= goal),
      () => `no write is acknowledged: ${this.lastError}`,
    );
  }

  private async run(): Promise<void> {
    let current = 0;
    for (let number = 0; !this.isStopping; number++) {
      const target = this.targets[current % this.targets.length];
      if (target === undefined) throw new RangeError("the writer needs a Galera node");
      const row = `(1, 'w${number}.drill.test', 'TXT', '"${number}"', 60, 1)`;
      const insert = `INSERT INTO records (domain_id, name, type, content, ttl, auth) VALUES ${row}`;
      try {
        await sql(target, insert, 30);
        this.acknowledged.push(number);
        await seconds(0.05);
      } catch (error) {
        this.lastError = messageOf(error);
        if (error instanceof SqlError && rejections.has(error.code)) this.rejected.push(number);
        current += 1;
        await seconds(0.1);
      }
    }
  }
}
