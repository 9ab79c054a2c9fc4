"use strict";
/* Lints what Oxlint and ShellCheck cannot: the commands in pages and messages, the version of Bash, and the names of releases. */
const { globSync, readFileSync } = require("node:fs");

const exclude = (name) => /(^|\/)node_modules$|\/tests$/.test(name);
const texts = globSync(
  [
    "{README,CONTRIBUTING}.md",
    "*.yaml",
    "{docs,examples,policies}/**/*.{md,yml,yaml}",
    "{base,cli,components,config,lab,migrations,platform,policies,simulation,tests/drills}/**/*.ts",
  ],
  { exclude },
);

const outsideMigrations = globSync(
  [
    "{api,index,program}.ts",
    "{base,catalog,cli,components,config,lab,platform,policies,simulation,tools}/**/*.{ts,js,sh,py}",
  ],
  { exclude: (name) => exclude(name) || name.endsWith("lintTexts.js") },
);

const rules = [
  {
    files: outsideMigrations,
    // Another program has its name before its version, or the version is a text in quotes.
    patterns: [
      /\b(hybrid|[Rr]eleases?|[Uu]p to|[Ss]ince|[Uu]ntil|[Bb]efore|[Aa]fter|of|in|from|than|that|with|and|or|to|by) 0\.\d+\.\d+\b(?!\.\d)/,
      /(\/\/|\*|#|\.) 0\.\d+\.\d+ [a-z]/,
      /\b([Ee]arlier|[Ff]ormer) releases?\b/,
    ],
    problem: "names a release of hybrid",
    fix: "move what knows its stored data to migrations/, or delete it",
  },
  {
    files: texts,
    patterns: [/\b(npx|npm (exec|x|i|install|add))( -\S+)* hybrid(?![\w.-])(?!@[^\d~^l])/],
    problem: "can download another npm package of this name",
    fix: "name the installed command, or the source of the package",
  },
  {
    files: texts,
    patterns: [
      /\bnpm install(?! --allow-git=root) .*(packageUrl\.sh|dependencies\.hybrid)/,
      /(run:|&&|"\$HOME") npm ci(?! --allow-git=root)/,
    ],
    problem: "fails with npm 12, which fetches no Git URL by default",
    fix: "add --allow-git=root after the npm command",
  },
  {
    files: texts,
    patterns: [
      /\bmake (preview|lab|doctor|credentials|upgrade|replace-node|recover|render|plan-guard|tools|(state|app)-\w+)\b/,
    ],
    problem: "is no target of make",
    fix: "name the command of hybrid",
  },
  {
    files: texts,
    patterns: [/kubectl(?![^`|\n]*--tail)(?=[^`|\n]* (-l|--selector)) [^`|\n]*\blogs /],
    problem: "prints only ten lines with a selector",
    fix: "add --tail",
  },
  {
    files: globSync(["tools/**/*.sh", ".ci/run", "Makefile"]),
    patterns: [
      /\b(EPOCHREALTIME|EPOCHSECONDS|BASHPID|SRANDOM)\b/,
      /\b(mapfile|readarray|coproc|globstar|lastpipe|inherit_errexit)\b/,
      /\b(declare|local) -\w*[Agnlu]/,
      /\$\{\w+(\^|,|@[A-Za-z]\}|\[-\d)/,
      /\$\{\w+:\d+:-\d/,
      /\{\w+\}[<>]/,
      /\|&|&>>|;;?&/,
      /\bwait -n|\[\[ -v /,
      /\bread\b[^;|\n]* -[tN]/,
    ],
    problem: "needs Bash 4 or 5",
    fix: "write it for the Bash 3.2 of macOS",
  },
];

for (const { files, patterns, problem, fix } of rules) {
  const pattern = new RegExp(patterns.map(({ source }) => source).join("|"), "g");
  for (const file of files) {
    const text = readFileSync(file, "utf8");
    for (const { 0: found, index } of text.matchAll(pattern)) {
      const line = text.slice(0, index).split("\n").length;
      console.log(`${file}:${line}: ${problem}, got '${found.trim()}'. Fix: ${fix}`);
      process.exitCode = 1;
    }
  }
}
