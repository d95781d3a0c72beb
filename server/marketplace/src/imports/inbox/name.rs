//! What the name of a file in the inbox says: `<partner>/[<hotel>/][<option>=<value>/…]<file>`.
//!
//! An unknown folder is refused: ignoring a misspelt `dry_run=true` would do harm.

use holdfast_api_types::ari::DateOrder;
use holdfast_api_types::ari::format::Choices;
use holdfast_api_types::import::FileType;
use holdfast_engine::ids::{HotelId, PartnerId};
use holdfast_engine::money::iso4217;
use serde::de::DeserializeOwned;

use crate::imports::instructions::Instructions;
use crate::imports::job::Reading;

const PARTNER: &str = "its first folder must be the id of a partner";
const FOLDERS: &str = "its further folders must be the id of a hotel, `currency=THB` or the like, \
                       `dates=…`, `decimal=…`, `charset=…`, `sheet=…`, `all_or_none=true` or \
                       `dry_run=true`, and each at most once";
const ENDING: &str = "its name must end in .xlsx, .xlsm, .xls or .ods; or in .csv, .tsv, .tab, \
                      .txt, .json, .ndjson or .jsonl, and then optionally in .gz or .zst";

pub struct Name {
    pub partner: PartnerId,
    pub hotel: Option<HotelId>,
    pub file_type: FileType,
    pub reading: Reading,
    pub instructions: Instructions,
    pub dry_run: bool,
}

impl Name {
    /// The error says what is wrong with it.
    pub fn parse(path: &str) -> Result<Self, &'static str> {
        let (folders, file) = path.rsplit_once('/').ok_or(PARTNER)?;
        let mut folders = folders.split('/');
        let partner = folders.next().and_then(|id| id.parse::<PartnerId>().ok()).ok_or(PARTNER)?;
        let mut hotel = None;
        let mut currency = None;
        let mut dates = None;
        let mut choices = Choices::default();
        let mut is_all_or_none = false;
        let mut dry_run = false;
        for folder in folders {
            match folder.split_once('=') {
                None if hotel.is_none() => {
                    hotel = Some(folder.parse::<HotelId>().map_err(|_| FOLDERS)?);
                }
                Some(("currency", code)) if currency.is_none() => {
                    currency = Some(iso4217::find(code).ok_or(FOLDERS)?);
                }
                Some(("dates", "dmy")) if dates.is_none() => dates = Some(DateOrder::Dmy),
                Some(("dates", "mdy")) if dates.is_none() => dates = Some(DateOrder::Mdy),
                Some(("decimal", mark)) if choices.decimal.is_none() => {
                    choices.decimal = Some(named(mark)?);
                }
                Some(("charset", charset)) if choices.charset.is_none() => {
                    choices.charset = Some(named(charset)?);
                }
                Some(("sheet", name)) if choices.sheet.is_none() => {
                    choices.sheet = Some(name.to_owned());
                }
                Some(("all_or_none", "true")) if !is_all_or_none => is_all_or_none = true,
                Some(("dry_run", "true")) if !dry_run => dry_run = true,
                _ => return Err(FOLDERS),
            }
        }
        let (file, encoding) = match file.rsplit_once('.') {
            Some((file, "gz")) => (file, "gzip"),
            Some((file, "zst")) => (file, "zstd"),
            _ => (file, "identity"),
        };
        let file_type = FileType::of_file_name(file).ok_or(ENDING)?;
        let reading = Reading::new(encoding, currency, dates).ok_or(ENDING)?;
        let instructions = Instructions::new(choices, is_all_or_none);
        Ok(Self { partner, hotel, file_type, reading, instructions, dry_run })
    }
}

/// The value that the API calls by this word.
fn named<T: DeserializeOwned>(word: &str) -> Result<T, &'static str> {
    serde_json::from_value(word.into()).map_err(|_| FOLDERS)
}

#[cfg(test)]
mod tests {
    use holdfast_engine::codec::encode;

    use super::*;

    #[test]
    fn a_name_gives_the_options_of_the_api_and_nothing_in_it_is_ignored() {
        let hotel = HotelId(2);
        let parse = |rest: &str| Name::parse(&format!("{}/{rest}", PartnerId(1)));
        let name = parse(&format!("{hotel}/dates=mdy/currency=THB/dry_run=true/a.csv.gz")).unwrap();
        assert_eq!((name.hotel, name.file_type, name.dry_run), (Some(hotel), FileType::Csv, true));
        let reading = Reading::new("gzip", iso4217::find("THB"), Some(DateOrder::Mdy)).unwrap();
        assert_eq!(encode(&name.reading), encode(&reading));
        for wrong in ["dryrun=true/a.csv", "../a.csv", "/a.csv", "dates=dmy/dates=mdy/a.csv"] {
            assert_eq!(parse(wrong).err(), Some(FOLDERS), "{wrong}");
        }
        assert!(name.instructions.is_default());
        let name = parse("sheet=2027/all_or_none=true/a.XLSX").unwrap();
        let choices = Choices { sheet: Some("2027".to_owned()), ..Choices::default() };
        assert_eq!(encode(&name.instructions), encode(&Instructions::new(choices, true)));
        assert_eq!(parse("decimal=dot/a.txt").err(), Some(FOLDERS));
        assert_eq!(parse("a.pdf").err(), Some(ENDING));
        assert_eq!(Name::parse("me/a.csv").err(), Some(PARTNER));
    }
}
