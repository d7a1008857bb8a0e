// CommonJS, because require() finds the packages that .ci/lint names in NODE_PATH, and import does not.
module.exports = [
  require('@eslint/js').configs.recommended,
  { languageOptions: { globals: require('globals').browser } },
];
