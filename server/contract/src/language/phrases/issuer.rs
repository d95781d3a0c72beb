//! Why a token of the external issuer is not accepted.

super::phrases! {
    "The token's issuer cannot be reached" => "ติดต่อผู้ออกโทเค็นไม่ได้";
    "The token has no role here" => "โทเค็นไม่มีบทบาทในระบบนี้";
    "The token's algorithm (`alg`) is not allowed here." => "ระบบไม่อนุญาตอัลกอริทึมของโทเค็นนี้ (`alg`)";
    "The token's key is not known yet, and its issuer cannot be reached; try again."
        => "ระบบยังไม่รู้จักคีย์ของโทเค็นนี้ และติดต่อผู้ออกโทเค็นไม่ได้ โปรดลองอีกครั้ง";
    "The token is malformed, or its signature is wrong." => "รูปแบบหรือลายเซ็นของโทเค็นไม่ถูกต้อง";
    "The token is from another issuer (`iss`)." => "โทเค็นนี้มาจากผู้ออกรายอื่น (`iss`)";
    "The token is of the wrong kind (`token_use`)." => "โทเค็นนี้ไม่ใช่ประเภทที่ระบบกำหนด (`token_use`)";
    "The token is for another audience or client; get one for this deployment."
        => "โทเค็นนี้ออกให้ระบบหรือแอปพลิเคชันอื่น โปรดขอโทเค็นสำหรับระบบนี้";
    "None of the token's groups has a role here." => "ไม่มีกลุ่มใดในโทเค็นที่ได้รับบทบาทในระบบนี้";
}
