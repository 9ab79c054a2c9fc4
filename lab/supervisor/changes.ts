import { watch } from "node:fs";
import path from "node:path";

/** Poll interval if the file cannot be watched. */
const pollMilliseconds = 250;

/** Wakes one waiting loop. A change between two waits is not lost. */
export class Changes {
  #isPending = false;
  #wake: (() => void) | undefined;

  public readonly notify = (): void => {
    this.#isPending = true;
    this.#wake?.();
  };

  /** Waits for a change since the last wait, at most `milliseconds`. */
  public async next(milliseconds: number, signal: AbortSignal): Promise<void> {
    if (!this.#isPending && !signal.aborted) {
      const timer = setTimeout(this.notify, Math.max(0, milliseconds));
      signal.addEventListener("abort", this.notify);
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
      signal.removeEventListener("abort", this.notify);
      clearTimeout(timer);
    }
    this.#isPending = false;
  }

  /**
   * Counts each write, replacement and removal of a file as a change.
   * @returns a function that ends the watch
   */
  public watchFile(file: string): () => void {
    try {
      const watcher = watch(path.dirname(file), (_event, name) => {
        if (name === path.basename(file)) this.notify();
      }).on("error", this.notify);
      return () => {
        watcher.close();
      };
    } catch {
      const timer = setInterval(this.notify, pollMilliseconds);
      return () => {
        clearInterval(timer);
      };
    }
  }
}
