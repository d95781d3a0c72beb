//! A first pass over a stored file, for what only the whole of it shows. It parses no line.
//!
//! **Invariant:** after a survey has succeeded, the decoder either reads the file to its end or
//! refuses it before its first line.

use bytes::Bytes;

use crate::ari::Refusal;
use crate::ari::format::csv::{self, DateEvidence, Header};
use crate::ari::format::inflate::{Inflate, Inflated};
use crate::ari::format::options::{Format, Options};
use crate::ari::format::split::{Piece, Splitter};

/// Checks a file's size and compression, and finds the order of its dates.
pub struct Survey {
    options: Options,
    inflate: Inflate,
    splitter: Splitter,
    header: Option<Header>,
    dates: DateEvidence,
}

#[derive(Debug)]
pub enum SurveyStep {
    /// A turn's work is done: let other work run, then go on.
    Pause,
    /// Call [`Survey::push`] or [`Survey::finish`].
    NeedInput,
    /// The options with which to decode the file.
    End(Options),
}

impl Survey {
    pub fn new(options: Options) -> Self {
        Self {
            options,
            inflate: Inflate::new(options.encoding, options.bounds),
            splitter: Splitter::new(options.format, options.bounds),
            header: None,
            dates: DateEvidence::default(),
        }
    }

    pub fn push(&mut self, bytes: Bytes) {
        self.inflate.push(bytes);
    }

    /// The input is complete.
    pub fn finish(&mut self) {
        self.inflate.finish();
    }

    /// An error refuses the whole file.
    pub fn step(&mut self) -> Result<SurveyStep, Refusal> {
        while let Some(piece) = self.splitter.next_line()? {
            if !self.note(piece) {
                // The decoder reports a wrong header, with its row and column.
                return Ok(SurveyStep::End(self.options));
            }
        }
        match self.inflate.step(self.splitter.buffer())? {
            Inflated::Some => Ok(SurveyStep::Pause),
            Inflated::NeedInput => Ok(SurveyStep::NeedInput),
            Inflated::End => {
                self.splitter.check_end()?;
                if let Some(piece) = self.splitter.rest() {
                    self.note(piece);
                }
                let dates = self.dates.order(self.options.dates)?;
                Ok(SurveyStep::End(Options { dates, ..self.options }))
            }
        }
    }

    /// Returns false if the line is a header that cannot be read.
    fn note(&mut self, piece: Piece) -> bool {
        if self.options.format != Format::Csv {
            return true;
        }
        let text = match piece {
            Piece::Text(at) => str::from_utf8(self.splitter.text(at)).ok(),
            Piece::TooLong => None,
        };
        let text = text.map(|text| text.strip_suffix('\r').unwrap_or(text));
        if let Some(header) = &self.header {
            for date in text.and_then(|row| header.date_cells(row)).into_iter().flatten() {
                self.dates.note(self.splitter.number, date);
            }
        } else if self.splitter.number > 1 || !text.is_some_and(csv::is_separator_hint) {
            self.header = text.and_then(|text| Header::read(text, &self.options).ok());
            return self.header.is_some();
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use crate::ari::DateOrder;

    use super::*;
    use crate::ari::format::decoder::tests::compress;
    use crate::ari::format::{Bounds, Encoding};

    fn survey(options: Options, file: &[u8]) -> Result<Option<DateOrder>, String> {
        let mut survey = Survey::new(options);
        let mut pieces = file.chunks(7);
        loop {
            match survey.step().map_err(|why| why.code)? {
                SurveyStep::Pause => {}
                SurveyStep::NeedInput => match pieces.next() {
                    Some(piece) => survey.push(piece.to_vec().into()),
                    None => survey.finish(),
                },
                SurveyStep::End(options) => return Ok(options.dates),
            }
        }
    }

    #[test]
    fn the_order_of_dates_is_that_of_the_whole_file() {
        let dmy = Some(DateOrder::Dmy);
        let mdy = Some(DateOrder::Mdy);
        for (rows, dates, wanted) in [
            ("4/2/2027,4/5/2027|4/13/2027,4/13/2027", None, Ok(mdy)),
            ("4/2/2027,13.5.2027", None, Ok(dmy)),
            ("4/2/27,4/13/27", None, Ok(mdy)),
            ("4/2/2027,4/5/2027", mdy, Ok(mdy)),
            ("2027-04-13,2027/4/13|4/4/2027,13-Apr-2027|31/2/2027,soon", None, Ok(None)),
            ("4/2/2027,4/5/2027|2027-04-13,13-Apr-2027", None, Err("date.ambiguous")),
            ("28/04/27,29/04/27", None, Err("date.ambiguous")),
            ("4/2/2027,4/5/2027|4/13/2027,4/13/2027", dmy, Err("date.order_conflict")),
            ("4/2/27,28/04/27", mdy, Err("date.order_conflict")),
            ("13/4/2027,13/4/2027|4/13/2027,4/13/2027", None, Err("date.order_conflict")),
        ] {
            let file = format!("sep=,\r\nroom_type,from,to\r\nx,{}", rows.replace('|', "\r\nx,"));
            let options = Options { format: Format::Csv, dates, ..Options::default() };
            assert_eq!(survey(options, file.as_bytes()), wanted.map_err(str::to_owned), "{rows}");
        }
    }

    #[test]
    fn a_file_that_inflates_past_its_limit_is_refused() {
        let text = "{}\n".repeat(100);
        for encoding in [Encoding::Gzip, Encoding::Zstd] {
            for (stream_bytes, wanted) in [(300, Ok(None)), (299, Err("request.too_large"))] {
                let bounds = Bounds { stream_bytes, ..Bounds::default() };
                let options = Options { encoding, bounds, ..Options::default() };
                let found = survey(options, &compress(encoding, &text));
                assert_eq!(found, wanted.map_err(str::to_owned));
            }
        }
    }
}
