/** Range and names of each field of a cron line, as the CronJobs of Kubernetes read them. */
const fields = [
  { name: "minute", first: 0, last: 59, names: [] },
  { name: "hour", first: 0, last: 23, names: [] },
  { name: "day of month", first: 1, last: 31, names: [] },
  {
    name: "month",
    first: 1,
    last: 12,
    names: ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"],
  },
  {
    name: "day of week",
    first: 0,
    last: 6,
    names: ["sun", "mon", "tue", "wed", "thu", "fri", "sat"],
  },
] as const;

type Field = (typeof fields)[number];

/** Days of the longest month among those given. */
const longestMonth = (months: readonly number[]): number =>
  Math.max(
    ...months.map((month) => [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31][month - 1] ?? 0),
  );

/** The numbers that one field selects; undefined when the field is invalid. */
function numbersIn(text: string, { first, last, names }: Field): readonly number[] | undefined {
  const numberOf = (part: string): number => {
    const index = (names as readonly string[]).indexOf(part.toLowerCase());
    if (index >= 0) return first + index;
    return /^\d+$/.test(part) ? Number(part) : Number.NaN;
  };
  const selected: number[] = [];
  for (const part of text.split(",")) {
    const [range = "", step = "1", ...more] = part.split("/");
    const [from = "", to, ...rest] = range.split("-");
    const isAny = range === "*" || range === "?";
    const start = isAny ? first : numberOf(from);
    const end = isAny || (to === undefined && part.includes("/")) ? last : numberOf(to ?? from);
    const isValid =
      start >= first && start <= end && end <= last && /^\d+$/.test(step) && Number(step) >= 1;
    // A step beyond the range would run as often as no step at all.
    if (!isValid || more.length + rest.length > 0 || Number(step) > last - first + 1)
      return undefined;
    for (let number = start; number <= end; number += Number(step)) selected.push(number);
  }
  return selected;
}

/** The expected format, for an error message; undefined if the schedule is valid and selects at least one day. */
export function expectedCron(line: string): string | undefined {
  const texts = line.split(" ");
  if (texts.length !== fields.length) return "five cron fields such as '17 3 * * *'";
  const numbers = fields.map((field, index) => numbersIn(texts[index] ?? "", field));
  const invalid = fields.find((_, index) => numbers[index] === undefined);
  if (invalid !== undefined) {
    return `a cron line with a valid ${invalid.name} (${invalid.first} to ${invalid.last})`;
  }
  const [, , days = [], months = []] = numbers;
  // With a day of the week, either of the two days is enough.
  const isAnyWeekday = /^[*?]/.test(texts[4] ?? "");
  if (isAnyWeekday && Math.min(...days) > longestMonth(months)) {
    return "a cron line with a day of month that exists";
  }
  return undefined;
}

/** On how many days of a month of 31 days a valid schedule runs, if it runs in that month. */
export function daysPerMonth(line: string): number {
  const texts = line.split(" ");
  const [, , days = 1, , weekdays = 1] = fields.map(
    (field, index) =>
      new Set(numbersIn(texts[index] ?? "", field)).size / (field.last - field.first + 1),
  );
  // With both a day of the month and of the week, either is enough.
  const share = days < 1 && weekdays < 1 ? days + weekdays - days * weekdays : days * weekdays;
  return Number((share * 31).toFixed(6));
}

/** The last three fields of a valid cron line, one day later. The 28th to the 31st are followed by the 1st. */
export function nextDays([
  day = "*",
  month = "*",
  weekday = "*",
]: readonly string[]): readonly string[] {
  const next = (text: string, field: Field, last: number): string => {
    const days = numbersIn(text, field)?.map((number) =>
      number < last ? number + 1 : field.first,
    );
    return /^[*?]$/.test(text) ? text : [...new Set(days)].join();
  };
  return [next(day, fields[2], 28), month, next(weekday, fields[4], 6)];
}
