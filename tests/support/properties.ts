// oxlint-disable-next-line no-restricted-imports -- this is where it is set up
import * as fc from "fast-check";

/**
 * `make test` uses a fixed seed, so that property tests are reproducible. `make soak` runs 30 times as many
 * cases with a random seed, which a failure prints.
 */
const inSoak = process.env["SOAK"] === "1";
const usualRuns = 100;
fc.configureGlobal(inSoak ? { numRuns: 30 * usualRuns } : { numRuns: usualRuns, seed: 20_261_121 });

export default fc;
