"use strict";
/* Writes exported types as data: the `TypeGraph` of tests/support/typeBreaks.ts. */
const ts = require("typescript");

const { ModifierFlags, ObjectFlags, SymbolFlags, TypeFlags } = ts;

const isForeign = (declaration) => declaration.getSourceFile().fileName.includes("node_modules/");
const hasModifier = (declaration, flag) => (ts.getCombinedModifierFlags(declaration) & flag) !== 0;
const isHidden = (one) => hasModifier(one, ModifierFlags.NonPublicAccessibilityModifier);

/** A class or an interface of a dependency, or of the language. */
const isLibraryType = ({ symbol, objectFlags }) =>
  objectFlags & (ObjectFlags.ClassOrInterface | ObjectFlags.Reference) &&
  symbol?.declarations?.some(isForeign);

/** @param exported pairs of a name and its symbol */
function typeGraph(checker, exported) {
  const ids = new Map();
  const idOf = (type) => ids.get(type) ?? ids.set(type, ids.size).get(type);
  const typeOf = (symbol) => idOf(checker.getTypeOfSymbol(symbol));

  const libraryNames = (type) => [
    ...(isLibraryType(type) ? [type.symbol.name] : []),
    ...((type.target ?? type).getBaseTypes() ?? []).flatMap(libraryNames),
  ];

  const isSetting = ({ declarations = [] }) =>
    declarations.some(
      (one) =>
        ts.isObjectLiteralExpression(one.parent) &&
        checker.getTypeOfSymbol(one.symbol).getProperty("_zod"),
    );

  const membersOf = (type) =>
    checker
      .getPropertiesOfType(type)
      .filter(({ name }) => !/^(#|__|prototype$)/.test(name))
      .filter(
        ({ declarations = [] }) =>
          !declarations.some((one) => isHidden(one) || (isForeign(one) && ts.isClassElement(one))),
      )
      .map((member) => [
        member.name,
        {
          type: typeOf(member),
          ...(member.flags & SymbolFlags.Optional && { optional: true }),
          ...(isSetting(member) && { setting: true }),
        },
      ]);

  const callsOf = (type) =>
    [...type.getCallSignatures(), ...type.getConstructSignatures()]
      .filter(({ declaration }) => !declaration || !isHidden(declaration))
      .map((call) => ({
        parameters: call.parameters.map((_, index) => idOf(call.getTypeParameterAtPosition(index))),
        required: call.minArgumentCount,
        result: idOf(call.getReturnType()),
      }));

  function objectOf(type) {
    if (type.getProperty("_zod") && type.getProperty("_output")) {
      return { library: ["ZodType"], of: [typeOf(type.getProperty("_output"))] };
    }
    if (checker.isArrayLikeType(type)) {
      const library = [...(type.getProperty("push") ? ["Array"] : []), "ReadonlyArray"];
      return { library, of: [idOf(type.getNumberIndexType() ?? checker.getNeverType())] };
    }
    if (isLibraryType(type)) {
      const count = type.target?.typeParameters?.length;
      const of = count ? checker.getTypeArguments(type).slice(0, count) : [];
      return { library: libraryNames(type), of: of.map(idOf) };
    }
    const index = type.getStringIndexType();
    return {
      library: libraryNames(type),
      members: Object.fromEntries(membersOf(type)),
      calls: callsOf(type),
      isClass: type.isClass() || undefined,
      index: index && idOf(index),
    };
  }

  function nodeOf(type) {
    if (type.isUnion()) return { union: type.types.map(idOf) };
    if (type.isIntersection()) {
      const main = type.types.find(
        (one) => one.symbol?.name === "OutputInstance" || !(one.flags & TypeFlags.Object),
      );
      return main ? nodeOf(main) : objectOf(type);
    }
    if (type.flags & TypeFlags.Object) return objectOf(type);
    const primitive = checker.typeToString(checker.getBaseTypeOfLiteralType(type));
    if (type.flags & TypeFlags.Literal) return { primitive, literal: checker.typeToString(type) };
    if (primitive === "string" || !(type.flags & TypeFlags.Instantiable)) return { primitive };
    const constraint = checker.getBaseConstraintOfType(type);
    return constraint && constraint !== type ? nodeOf(constraint) : { primitive: "any" };
  }

  const [values, types, classes] = [{}, {}, {}];
  for (const [name, symbol] of exported) {
    if (symbol.flags & SymbolFlags.Value) values[name] = typeOf(symbol);
    if (symbol.flags & SymbolFlags.Type) {
      const list = symbol.flags & SymbolFlags.Class ? classes : types;
      list[name] = idOf(checker.getDeclaredTypeOfSymbol(symbol));
    }
  }
  // `ids` grows while it is read.
  return { values, types, classes, nodes: Array.from(ids.keys(), nodeOf) };
}

module.exports = { typeGraph };
