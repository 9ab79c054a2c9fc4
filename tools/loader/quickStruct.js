"use strict";
/*
 * Speeds up protobuf's Struct, which holds the properties of each resource. The library creates a message for each
 * value, and visits it again for each of its parents. These functions read and write the arrays that back a Struct.
 * Only offline runs and tests use them.
 */

/** The field numbers of a Value. Field n of a message is at index n - 1 of its array. */
const [nullField, numberField, stringField, booleanField, structField, listField] = [
  1, 2, 3, 4, 5, 6,
];

function valueWith(field, content) {
  const value = [null, null, null, null, null, null];
  value[field - 1] = content;
  return value;
}

/** 0 if no field is set. */
function fieldOf(value) {
  let field = value.length;
  while (field > 0 && (value[field - 1] ?? null) === null) field -= 1;
  return field;
}

/** The library also sorts the keys, and drops `__proto__`. */
const structWith = (entries) => [
  entries.filter((entry) => entry[0] !== "__proto__").sort((a, b) => (a[0] < b[0] ? -1 : 1)),
];

function fromPlain(plain) {
  if (typeof plain === "string") return valueWith(stringField, plain);
  if (typeof plain === "number") return valueWith(numberField, plain);
  if (typeof plain === "boolean") return valueWith(booleanField, plain);
  if (typeof plain !== "object") throw new Error("Unexpected struct type.");
  if (plain === null) return valueWith(nullField, 0);
  if (Array.isArray(plain)) return valueWith(listField, [[...plain].map(fromPlain)]);
  return valueWith(structField, fromObject(plain));
}

function fromObject(object) {
  const entries = [];
  for (const key in object) entries.push([key, fromPlain(object[key])]);
  return structWith(entries);
}

function toPlain(value) {
  const field = fieldOf(value);
  if (field === 0) throw new Error("Unexpected struct type");
  const content = value[field - 1];
  if (field === structField) return toObject(content);
  if (field === listField) return content[0].map(toPlain);
  return field === nullField ? null : content;
}

function toObject(struct) {
  const object = {};
  for (const entry of struct[0] ?? []) object[entry[0]] = toPlain(entry[1]);
  return object;
}

function readArray(reader, fill) {
  const array = [];
  reader.readMessage(array, fill);
  return array;
}

function readValue(value, reader) {
  while (reader.nextField()) {
    const field = reader.getFieldNumber();
    if (field === stringField) value[field - 1] = reader.readString();
    else if (field === structField) value[field - 1] = readArray(reader, readStruct);
    else if (field === listField) value[field - 1] = [readArray(reader, readList)];
    else if (field === numberField) value[field - 1] = reader.readDouble();
    else if (field === booleanField) value[field - 1] = reader.readBool();
    else value[field - 1] = reader.readEnum();
  }
}

function readList(values, reader) {
  while (reader.nextField()) values.push(readArray(reader, readValue));
}

function readEntry(entry, reader) {
  entry.push("", []);
  while (reader.nextField()) {
    if (reader.getFieldNumber() === 1) entry[0] = reader.readString();
    else reader.readMessage(entry[1], readValue);
  }
}

function readStruct(struct, reader) {
  const entries = [];
  while (reader.nextField()) entries.push(readArray(reader, readEntry));
  struct[0] = structWith(entries)[0];
}

function writeValue(value, writer) {
  const field = fieldOf(value);
  const content = value[field - 1];
  if (field === stringField) writer.writeString(field, content);
  else if (field === structField) writer.writeMessage(field, content, writeStruct);
  else if (field === listField) writer.writeMessage(field, content, writeList);
  else if (field === numberField) writer.writeDouble(field, content);
  else if (field === booleanField) writer.writeBool(field, content);
  else if (field === nullField) writer.writeEnum(field, content);
}

function writeEntry(entry, writer) {
  writer.writeString(1, entry[0]);
  writer.writeMessage(2, entry[1], writeValue);
}

const writeList = (list, writer) => writer.writeRepeatedMessage(1, list[0], writeValue);
const writeStruct = (struct, writer) => writer.writeRepeatedMessage(1, struct[0], writeEntry);

/** @param Struct the class of `google-protobuf` */
function speedUpStruct(Struct) {
  Struct.fromJavaScript = (object) => new Struct(fromObject(object));
  Struct.prototype.toJavaScript = function () {
    return toObject(this.toArray());
  };
  Struct.serializeBinaryToWriter = (message, writer) => writeStruct(message.toArray(), writer);
  Struct.deserializeBinaryFromReader = (message, reader) => {
    readStruct(message.toArray(), reader);
    return message;
  };
}

module.exports = { speedUpStruct };
