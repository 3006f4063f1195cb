import css from "@eslint/css";
import js from "@eslint/js";

export default [
  {
    files: ["**/*.{js,mjs,cjs}"],
    rules: {
      ...js.configs.recommended.rules,
      "no-undef": "off", // tsc knows the globals
      "no-unused-vars": ["error", { argsIgnorePattern: "^_" }],
      "no-var": "error",
      "prefer-const": "error",
      eqeqeq: ["error", "smart"],
    },
  },
  { files: ["**/*.css"], language: "css/css", ...css.configs.recommended },
];
