//! Signature Version 4 of a presigned `PUT`, over its length too, which the library cannot sign.

use std::collections::BTreeMap;

use object_store::aws::AwsCredential;
use object_store::signer::Url;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use ring::{digest, hmac};

const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// Signs again what the library has presigned, so that S3 takes only a body of `bytes`.
pub fn with_length(url: &Url, credential: &AwsCredential, bytes: u64) -> Option<String> {
    let mut query: BTreeMap<String, String> = url.query_pairs().into_owned().collect();
    let time = query.get("X-Amz-Date")?.clone();
    let scope = query.get("X-Amz-Credential")?.split_once('/')?.1.to_owned();
    query.remove("X-Amz-Signature");
    query.insert("X-Amz-SignedHeaders".into(), "content-length;host".into());
    // The library may have signed with other credentials, if it has just renewed them.
    query.insert("X-Amz-Credential".into(), format!("{}/{scope}", credential.key_id));
    query.extend(credential.token.clone().map(|token| ("X-Amz-Security-Token".to_owned(), token)));
    let pairs =
        query.iter().map(|(name, value)| format!("{name}={}", utf8_percent_encode(value, ESCAPED)));
    let query = pairs.collect::<Vec<_>>().join("&");

    let host = url.authority();
    let path = url.path();
    let request = format!(
        "PUT\n{path}\n{query}\ncontent-length:{bytes}\nhost:{host}\n\n\
         content-length;host\nUNSIGNED-PAYLOAD"
    );
    let hash = hex(digest::digest(&digest::SHA256, request.as_bytes()).as_ref());
    let text = format!("AWS4-HMAC-SHA256\n{time}\n{scope}\n{hash}");
    let secret = format!("AWS4{}", credential.secret_key).into_bytes();
    let key = scope.split('/').fold(secret, |key, part| mac(&key, part));
    let signature = hex(&mac(&key, &text));
    Some(format!("{}://{host}{path}?{query}&X-Amz-Signature={signature}", url.scheme()))
}

fn mac(key: &[u8], text: &str) -> Vec<u8> {
    hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), text.as_bytes()).as_ref().to_vec()
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_signature_is_the_one_that_botocore_makes() {
        let url = "http://127.0.0.1:9000/media/uploads/one?X-Amz-Algorithm=AWS4-HMAC-SHA256\
                   &X-Amz-Credential=old%2F20270110%2Fap-southeast-1%2Fs3%2Faws4_request\
                   &X-Amz-Date=20270110T030000Z&X-Amz-Expires=3600&X-Amz-SignedHeaders=host\
                   &X-Amz-Security-Token=old&X-Amz-Signature=0";
        let credential = AwsCredential {
            key_id: "test".into(),
            secret_key: "test".into(),
            token: Some("a+b/c=".into()),
        };
        let signed = with_length(&url.parse().unwrap(), &credential, 48_213).unwrap();
        let expected = "b89efc3c26654f4bfb30328e8be79d86d5e5eafb56d5c5d599aa13b11cb803f4";
        assert_eq!(signed.split_once("&X-Amz-Signature=").unwrap().1, expected);
    }
}
