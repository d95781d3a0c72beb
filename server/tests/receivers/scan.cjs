// Says what two libraries read in the EMV code that is the argument. One checks its checksum, and one its fields.

const { Merchant } = require("emv-qrcps");
const { parse } = require("promptparse");

const text = process.argv[2];
const code = parse(text, true);
console.log(
  JSON.stringify({
    is_valid: Merchant.Parser.toEMVQR(text).validate(),
    amount: code.getTagValue("54"),
    name: code.getTagValue("59"),
    city: code.getTagValue("60"),
    reference: code.getTagValue("62", "05"),
  }),
);
