import { known } from "../../engine/unknown";

/** Such as `storageClass`, `class` or `storage_class_name`. */
const classKey = /class/i;

/** The same key with its value inside of a text, such as a patch in YAML or an argument. */
const classInText = /class[\w-]*["']?\s*[:= ]\s*["']?([a-z\d][a-z\d.-]*)/gi;

/** No other thing has the name of the standard class, so it counts under any key. */
const standardClass = /(?<![\w.-])hcloud-volumes(?![\w.-])/g;

function namesInText(text: string, key: string): readonly string[] {
  return [
    ...(classKey.test(key) ? [text] : []),
    ...[...text.matchAll(classInText)].map(([, name = ""]) => name),
    ...(text.match(standardClass) ?? []),
  ];
}

/** The texts in a value that can name a storage class. Skips what a preview does not know. */
export function classNamesIn(value: unknown, key = ""): readonly string[] {
  if (typeof value === "string") return namesInText(value, key);
  if (typeof value !== "object" || value === null) return [];
  return Object.keys(value).flatMap((childKey) => {
    const child = known((): unknown => Reflect.get(value, childKey))?.value;
    return classNamesIn(child, Array.isArray(value) ? key : childKey);
  });
}
