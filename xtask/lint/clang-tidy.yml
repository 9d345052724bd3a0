# The compiler's warnings, the static analyzer and the bugprone checks, with three exceptions:
# - DeprecatedOrUnsafeBufferHandling asks for C11's optional Annex K, which glibc does not have.
# - easily-swappable-parameters rejects signatures that the API and its callbacks prescribe.
# - reserved-identifier allows the feature test macros.
Checks: >
  clang-diagnostic-*,
  clang-analyzer-*,
  bugprone-*,
  -clang-analyzer-security.insecureAPI.DeprecatedOrUnsafeBufferHandling,
  -bugprone-easily-swappable-parameters
WarningsAsErrors: "*"
CheckOptions:
  - key: bugprone-reserved-identifier.AllowedIdentifiers
    value: _POSIX_C_SOURCE;_GNU_SOURCE;_DEFAULT_SOURCE;_XOPEN_SOURCE
