const globals = require('globals');

module.exports = [
  require('@eslint/js').configs.recommended,
  {
    languageOptions: {globals: {...globals.browser, ...globals.node}},
    rules: {'eqeqeq': 'error', 'no-var': 'error', 'prefer-const': 'error'},
  },
];
