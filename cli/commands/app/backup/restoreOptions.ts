export interface AppRestoreOptions {
  readonly at: string | undefined;
  readonly all: boolean;
  readonly only: readonly string[];
  readonly volume: string | undefined;
  readonly replace: boolean;
  readonly stack?: string | undefined;
  readonly list?: string | undefined;
  readonly download?: string | undefined;
  readonly to?: string | undefined;
}
