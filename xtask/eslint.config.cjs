// ESLint's recommended rules. Assets run in a browser, and the journeys in Node and in a browser.
const js = require("@eslint/js");
const globals = require("globals");

module.exports = [
  js.configs.recommended,
  { languageOptions: { globals: globals.browser } },
  { ignores: ["server/web/assets/**"], languageOptions: { globals: globals.node } },
];
