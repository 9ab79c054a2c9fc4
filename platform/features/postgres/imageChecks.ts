import { type JsonObject, textAt } from "../../../base/json";
import { entryEditFix, settingFix, textFix } from "../../../config/problems/fix";
import { nearest } from "../../../base/nearest";
import { formatValue, type Problem } from "../../../config/problems/problem";
import { images } from "./chart";
import { type Database, majorVersionOf } from "./databases";
import { extensions, locales, officialRepository } from "./imageContents";

const oldestMajorVersion = 15;
const ownImages = "docs/applications/data.md#an-instance-at-home";

/** The image of Docker Hub, and those that are built from it. They lack the user id with which the operator runs initdb. */
const composeImage =
  /^(((index\.)?docker\.io\/)?((library\/)?postgres|postgis\/postgis|pgvector\/pgvector)|ghcr\.io\/immich-app\/postgres)[:@]/;

/** @param parent the path of the map with the key `image` */
export function imageProblems(parent: string, image: string | undefined): readonly Problem[] {
  if (image === undefined) return [];
  const path = `${parent}.image`;
  const major = majorVersionOf(image) ?? 0;
  const anyImage = textFix(`use an image for CloudNativePG (${ownImages})`);
  if (major < oldestMajorVersion) {
    const message = `expected a tag that begins with a version of PostgreSQL from ${oldestMajorVersion} on, got ${formatValue(image)}`;
    return [{ path, message, ...anyImage }];
  }
  const match = composeImage.exec(image);
  if (match === null) return [];
  const message = `expected an image for CloudNativePG, got ${formatValue(image)}; it lacks the user 26, so initdb fails`;
  const variant = images.postgres.replace(/.*:[\d.]+/, "");
  const hasMore = /postgis|immich/.test(match[0]);
  const official = settingFix(path, `${officialRepository}:${major}${variant}`);
  const finding = {
    name: "postgres-images-fit-the-operator",
    subject: `image '${image}'`,
  } as const;
  return [{ path, message, ...(hasMore ? anyImage : official), finding }];
}

function extensionProblems({
  path: parent,
  name: database,
  extensions: wanted = [],
}: Database): readonly Problem[] {
  const known = [...extensions, "pgvector"];
  return wanted.flatMap((name, index): readonly Problem[] => {
    if (known.includes(name)) return [];
    const path = `${parent}.extensions[${index}]`;
    const meant = nearest(name, known);
    const message = `expected an extension that comes with PostgreSQL, pgvector or pgaudit, got ${formatValue(name)}, which the image lacks`;
    const edit = `remove ${name}, or name an image that has it (${ownImages})`;
    const fix = meant === undefined ? entryEditFix(edit) : settingFix(path, meant);
    const subject = `database '${database}', ${name}`;
    return [
      { path, message, ...fix, finding: { name: "postgres-images-have-the-extensions", subject } },
    ];
  });
}

function localeProblems({
  path: parent,
  name: database,
  locale = "C",
}: Database): readonly Problem[] {
  const [, name, language = ""] = /^((\w+)_\w+)\./.exec(locale) ?? [];
  if (name === undefined || locales.includes(name)) return [];
  const path = `${parent}.locale`;
  const message = `expected a locale of the image, got ${formatValue(locale)}; the database would not be created`;
  // Intl knows that UK is GB, and the usual country of a language.
  const meant = [new Intl.Locale(name.replace("_", "-")), new Intl.Locale(language).maximize()]
    .map((candidate) => `${candidate.language}_${candidate.region ?? ""}`)
    .find((name) => locales.includes(name));
  const isCertain = meant !== undefined && language.length === 2;
  const fix = settingFix(path, `${meant ?? "C"}.UTF-8`);
  if (!isCertain) return [{ path, message, ...fix, isWarning: true }];
  const isCreated = (resource: JsonObject): boolean =>
    textAt(resource, "type").endsWith(":Database") &&
    textAt(resource, "inputs", "spec", "name") === database &&
    textAt(resource, "inputs", "spec", "locale") === locale;
  return [
    { path, message, ...fix, finding: { name: "postgres-images-have-the-locale", isCreated } },
  ];
}

/** The extensions and the locale that its image lacks. Only the contents of the official images are known. */
export const contentProblems = (
  database: Database,
  image: string = images.postgres,
): readonly Problem[] =>
  image.startsWith(`${officialRepository}:`)
    ? [...extensionProblems(database), ...localeProblems(database)]
    : [];
