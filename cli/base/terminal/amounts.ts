export function ageText(seconds: number): string {
  const [minutes, hours] = [Math.floor(seconds / 60), Math.floor(seconds / 3_600)];
  if (minutes < 0) return "in the future";
  if (minutes < 120) return `${minutes} min ago`;
  return hours < 48 ? `${hours} h ago` : `${Math.floor(hours / 24)} days ago`;
}

export function sizeText(bytes: number | undefined): string {
  if (bytes === undefined) return "";
  const units = ["KiB", "MiB", "GiB", "TiB"];
  const power = Math.max(1, units.findLastIndex((_, index) => bytes >= 1_024 ** (index + 1)) + 1);
  return `${(bytes / 1_024 ** power).toFixed(1)} ${units[power - 1] ?? ""}`;
}

export const plural = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? "" : "s"}`;
