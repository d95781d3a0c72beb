//! Types of the API inside records. They are stored as their JSON, which is a contract already;
//! the order of their fields is not.

use bincode::de::Decoder;
use bincode::enc::Encoder;
use bincode::error::{DecodeError, EncodeError};
use bincode::{BorrowDecode, Decode, Encode};
use serde::Serialize;
use serde::de::DeserializeOwned;

#[derive(Debug, Clone, Default)]
pub struct Json<T>(pub T);

impl<T: Serialize> Encode for Json<T> {
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        let bytes = serde_json::to_vec(&self.0);
        bytes.map_err(|error| EncodeError::OtherString(error.to_string()))?.encode(encoder)
    }
}

impl<C, T: DeserializeOwned> Decode<C> for Json<T> {
    fn decode<D: Decoder<Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
        let value = serde_json::from_slice(&Vec::decode(decoder)?);
        value.map(Self).map_err(|error| DecodeError::OtherString(error.to_string()))
    }
}

impl<'de, C, T: DeserializeOwned> BorrowDecode<'de, C> for Json<T> {
    fn borrow_decode<D>(decoder: &mut D) -> Result<Self, DecodeError>
    where
        D: bincode::de::BorrowDecoder<'de, Context = C>,
    {
        Self::decode(decoder)
    }
}
