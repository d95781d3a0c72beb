#!/usr/bin/env bash
# Subject:   Intl.NumberFormat in Node.js, which has ICU and Unicode CLDR
# Version:   Node.js 20.20.2, ICU 78.2, CLDR 48
# Expected:  an amount is written with the minor units that ISO 4217 gives its currency: two for LAK, MMK,
#            IDR and HUF.
# Actual:    CLDR has digits of its own, and none for these four. The amount is rounded without an error, so
#            the lines of a bill no longer add up. A client that takes the exponent from
#            `resolvedOptions()` shows minor units a hundred times too large.
# Output:    LAK 1,235 | MMK 1,235 | IDR 1,235 | HUF 1,235 | THB 1,234.50
# The script fails if one of the four keeps its decimals.
set -euo pipefail
node - <<'JS' || {
const shown = ['LAK', 'MMK', 'IDR', 'HUF', 'THB'].map((currency) =>
  new Intl.NumberFormat('en', { style: 'currency', currency }).format(1234.5));
console.log(shown.join(' | '));
process.exit(shown.filter((text) => text.endsWith('1,235')).length === 4 ? 0 : 1);
JS
    echo "changed: CLDR now has other digits for these currencies" >&2
    exit 1
}
