//! Descriptions and limits of names that mean the same in every type and query.
//!
//! A description at the field takes precedence over this table, and `Type.field` over `field`.

use holdfast_api_types::desk::STATUSES;
use serde_json::{Map, Value, json};

use super::table::{Form, WORDS};
use super::{each_operation, is_of, parameters_of, schemas_of};

/// The format of `Engine-Index`.
pub const POSITION: &str = "^0\\.[0-9]{1,19}$";
/// The format of a time of day.
const TIME: &str = "^([01][0-9]|2[0-3]):[0-5][0-9]$";

/// Describes every property and parameter that has no description of its own.
pub fn describe(document: &mut Value) {
    if let Some(schemas) = schemas_of(document) {
        for (name, schema) in schemas.iter_mut() {
            describe_within(name, schema);
        }
    }
    each_operation(document, |_, described| {
        for parameter in parameters_of(described) {
            let name = parameter["name"].as_str().unwrap_or_default().to_owned();
            let Some((text, form)) = word("parameter", &name) else { continue };
            let Some(fields) = parameter.as_object_mut() else { continue };
            give_text(fields, text);
            if let Some(schema) = fields.get_mut("schema").and_then(Value::as_object_mut) {
                form.apply(schema);
            }
        }
    });
}

/// Describes the properties of a schema and of nested ones.
fn describe_within(owner: &str, schema: &mut Value) {
    match schema {
        Value::Object(fields) => {
            if let Some(Value::Object(properties)) = fields.get_mut("properties") {
                for (name, property) in properties.iter_mut() {
                    if let Some(property) = property.as_object_mut() {
                        describe_one(owner, name, property);
                    }
                }
            }
            fields.values_mut().for_each(|value| describe_within(owner, value));
        }
        Value::Array(items) => items.iter_mut().for_each(|item| describe_within(owner, item)),
        _ => {}
    }
}

fn describe_one(owner: &str, name: &str, property: &mut Map<String, Value>) {
    let Some((text, form)) = word(owner, name) else { return };
    give_text(property, text);
    form.apply(property);
}

fn give_text(fields: &mut Map<String, Value>, text: &str) {
    let has = fields.get("description").and_then(Value::as_str).is_some_and(|it| !it.is_empty());
    if !has {
        fields.insert("description".to_owned(), json!(text));
    }
}

fn word(owner: &str, name: &str) -> Option<(&'static str, Form)> {
    // Its fields are the parameters of a search.
    let owner = if owner == "SavedQuery" { "parameter" } else { owner };
    let exact = format!("{owner}.{name}");
    let found = |wanted: &str| WORDS.iter().find(|row| row.0 == wanted);
    found(&exact).or_else(|| found(name)).map(|row| (row.1, row.2))
}

impl Form {
    /// Adds to a schema what it does not specify itself.
    fn apply(self, schema: &mut Map<String, Value>) {
        if let Some(Value::Object(items)) = schema.get_mut("items") {
            return self.apply(items);
        }
        let mut add = |name: &str, value: Value| {
            schema.entry(name).or_insert(value);
        };
        match self {
            Self::Plain => {}
            Self::Id(prefix) => add("pattern", json!(id_pattern(prefix))),
            Self::Date => add("format", json!("date")),
            Self::Instant => add("format", json!("date-time")),
            Self::Time => add("pattern", json!(TIME)),
            Self::Currency => add("pattern", json!("^[A-Z]{3}$")),
            Self::Province => add("pattern", json!("^(TH-[0-9]{2}|country)$")),
            Self::Pattern(pattern) => {
                if is_of(schema, "string") && !schema.contains_key("enum") {
                    schema.entry("pattern").or_insert(json!(pattern));
                }
            }
            Self::Chars(of, most) => {
                if is_of(schema, "string") {
                    schema.entry("pattern").or_insert(json!(format!("^[{of}]{{1,{most}}}$")));
                }
            }
            Self::Statuses => {
                let one = STATUSES.map(|(name, _)| name).join("|");
                // Other statuses have their own list of words.
                if !schema.contains_key("enum") {
                    schema.entry("pattern").or_insert(json!(format!("^({one})(,({one}))*$")));
                }
            }
            Self::Position => add("pattern", json!(POSITION)),
            Self::Text(least, most) => {
                if is_of(schema, "string") {
                    schema.entry("minLength").or_insert(json!(least));
                    schema.entry("maxLength").or_insert(json!(most));
                }
            }
            Self::Range(least, most) => {
                if is_of(schema, "integer") {
                    // The generator sets 0 as the minimum of unsigned numbers.
                    if schema.get("minimum").is_none_or(|said| *said == json!(0)) {
                        schema.insert("minimum".to_owned(), json!(least));
                    }
                    schema.entry("maximum").or_insert(json!(most));
                }
            }
            Self::Degrees(bound) => {
                add("minimum", json!(-i32::from(bound)));
                add("maximum", json!(bound));
            }
        }
    }
}

/// The pattern of an id.
pub fn id_pattern(prefix: &str) -> String {
    format!("^{prefix}_[0-7][0-9a-hjkmnp-tv-z]{{25}}$")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fields_own_description_is_kept_and_the_rest_is_added() {
        let mut document = json!({"components": {"schemas": {"Held": {"properties": {
            "hotel_id": {"type": "string"},
            "check_in": {"type": "string", "description": "Own words."},
            "nights": {"type": "array", "description": "x", "items": {"type": "string"}},
        }}}}, "paths": {}});
        describe(&mut document);
        let held = &document["components"]["schemas"]["Held"]["properties"];
        assert!(held["hotel_id"]["pattern"].as_str().unwrap().starts_with("^htl_"));
        assert_eq!(held["check_in"]["description"], "Own words.");
        assert_eq!(held["check_in"]["format"], "date");
        assert!(held["nights"].get("maximum").is_none());
    }
}
