// For nginx. keyScript.ts describes it, and has the values.

import crypto from 'crypto';
import fs from 'fs';

const directory = __DIRECTORY__;
const roles = __ROLES__;

function digest(text) {
  return crypto.createHash('sha256').update(text).digest('hex');
}

function isEqual(one, other) {
  let difference = one.length ^ other.length;
  for (let i = 0; i < one.length; i++) difference |= one.charCodeAt(i) ^ other.charCodeAt(i);
  return difference === 0;
}

function digestOfLine(line) {
  const text = line.trim();
  if (/^sha256:[0-9a-f]{64}$/.test(text)) return text.slice(7);
  return text.length < __MIN_KEY_LENGTH__ ? '' : digest(text);
}

function bearerToken(header) {
  const found = /^bearer +([^\s,]+)$/i.exec(header);
  return found === null ? '' : found[1];
}

// If a request has both headers, they must contain the same key.
function apiKeyOf(headers) {
  const authorization = headers['Authorization'];
  const apiKey = headers['x-api-key'];
  if (authorization === undefined) return apiKey === undefined ? '' : apiKey;
  const token = bearerToken(authorization);
  return apiKey === undefined || apiKey === token ? token : '';
}

function fileNames(path) {
  try {
    // Kubernetes adds entries that start with a dot to mounted Secrets.
    return fs.readdirSync(path).filter(function (name) {
      return /^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(name);
    });
  } catch (error) {
    return [];
  }
}

function lines(path) {
  try {
    return fs.readFileSync(path, 'utf8').split('\n');
  } catch (error) {
    return [];
  }
}

function clientId(request) {
  const key = apiKeyOf(request.headersIn);
  if (key.length < __MIN_KEY_LENGTH__) return '';
  const keyDigest = digest(key);
  let found = '';
  roles.forEach(function (role) {
    fileNames(directory + role).forEach(function (name) {
      lines(directory + role + '/' + name).forEach(function (line) {
        if (isEqual(keyDigest, digestOfLine(line))) found = role + '/' + name;
      });
    });
  });
  return found;
}

export default { clientId };
