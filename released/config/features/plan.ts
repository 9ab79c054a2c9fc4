// An owner's feature adds to `Requests` by this path. TypeScript merges that only if it has read this file, and one
// addition by the path of the source before. So `files` of tsconfig.json names both.
export * from "../../../config/model/features/plan";
