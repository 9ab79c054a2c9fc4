"use strict";
/* `node --require` this file to set the clock of a process `CLOCK_SHIFT_DAYS` ahead. */
const shift = Number(process.env.CLOCK_SHIFT_DAYS) * 24 * 3_600_000;
const realNow = Date.now;
Date.now = () => realNow() + shift;
globalThis.Date = new Proxy(Date, {
  construct: (target, args, newTarget) =>
    Reflect.construct(target, args.length === 0 ? [Date.now()] : args, newTarget),
});
