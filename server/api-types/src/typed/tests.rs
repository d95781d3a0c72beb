//! Tests of the parsers as tables.
