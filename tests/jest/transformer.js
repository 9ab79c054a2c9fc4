"use strict";
const swc = require("@swc/jest");

/** swc with one cache for all projects. Its own cache key includes the name of the project. */
exports.createTransformer = (options) => {
  const transformer = swc.createTransformer(options);
  const getCacheKey = (source, file, context) =>
    transformer.getCacheKey(source, file, { ...context, configString: "" });
  return { ...transformer, getCacheKey };
};
