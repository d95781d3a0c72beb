//! Compares two JSON Schemas: a request may only accept more, and a reply may only say more.

use std::collections::HashMap;

use serde_json::{Map, Value, json};

const LOWER_BOUNDS: [&str; 4] = ["minimum", "exclusiveMinimum", "minLength", "minItems"];
const UPPER_BOUNDS: [&str; 4] = ["maximum", "exclusiveMaximum", "maxLength", "maxItems"];
/// Whether a change of one of these accepts more cannot be computed, so every change is reported.
const OTHER_RULES: [&str; 5] = ["pattern", "format", "const", "multipleOf", "uniqueItems"];

#[derive(Clone, Copy)]
pub enum Direction {
    Request,
    Reply,
}

pub struct Schemas<'a> {
    pub old_document: &'a Value,
    pub new_document: &'a Value,
    direction: Direction,
    /// The breaks between two schemas, by their texts. It also ends the walk of a recursive schema.
    compared: HashMap<String, Vec<String>>,
}

impl<'a> Schemas<'a> {
    pub fn new(old_document: &'a Value, new_document: &'a Value, direction: Direction) -> Self {
        Self { old_document, new_document, direction, compared: HashMap::new() }
    }

    /// Sentences that begin with `place`, such as `body.lines[].quantity is gone`.
    pub fn breaks(&mut self, place: &str, old: &Value, new: &Value) -> Vec<String> {
        let key = format!("{old} {new}");
        if !self.compared.contains_key(&key) {
            self.compared.insert(key.clone(), Vec::new());
            let breaks = self.variant_breaks(old, new);
            self.compared.insert(key.clone(), breaks);
        }
        self.compared[&key].iter().map(|rest| format!("{place}{rest}")).collect()
    }

    /// Compares each old variant with the new one that is closest to it.
    fn variant_breaks(&mut self, old: &Value, new: &Value) -> Vec<String> {
        let old_variants = variants(self.old_document, old);
        let new_variants = variants(self.new_document, new);
        let is_reply = matches!(self.direction, Direction::Reply);
        let fits = |before: &Value, after: &Value| {
            if is_reply { includes_type(before, after) } else { includes_type(after, before) }
        };
        let mut breaks = Vec::new();
        for after in &new_variants {
            if is_reply && !old_variants.iter().any(|before| fits(before, after)) {
                breaks.push(format!(" may now be of type {}", after["type"]));
            }
        }
        for before in &old_variants {
            let candidates = new_variants.iter().filter(|after| fits(before, after));
            let outcomes = candidates.map(|after| self.value_breaks(before, after));
            match outcomes.min_by_key(|found| distance(found)) {
                Some(fewest) => breaks.extend(fewest),
                None if is_reply && before["type"] == "null" => {}
                None => breaks.push(format!(" is no longer of type {}", before["type"])),
            }
        }
        breaks
    }

    fn value_breaks(&mut self, old: &Value, new: &Value) -> Vec<String> {
        let mut breaks = Vec::new();
        if old["type"] == "null" {
            return breaks;
        }
        for (name, before) in entries(&old["properties"]) {
            match new["properties"].get(name) {
                Some(after) => breaks.extend(self.breaks(&format!(".{name}"), before, after)),
                None => breaks.push(format!(".{name} is gone")),
            }
        }
        for inner in ["items", "additionalProperties", "contentSchema"] {
            if old[inner].is_object() {
                breaks.extend(self.breaks("[]", &old[inner], &new[inner]));
            }
        }
        for word in items(&old["enum"]) {
            if new["enum"].as_array().is_some_and(|words| !words.contains(word)) {
                breaks.push(format!(" lost the value {word}"));
            }
        }
        breaks.extend(match self.direction {
            Direction::Request => new_demands(old, new),
            Direction::Reply => lost_promises(old, new),
        });
        breaks
    }
}

/// A variant that has all the fields is closer than one that lacks some.
fn distance(breaks: &[String]) -> (bool, usize) {
    (breaks.iter().any(|line| line.ends_with(" is gone")), breaks.len())
}

fn new_demands(old: &Value, new: &Value) -> Vec<String> {
    let added = only_required_by(new, old);
    let mut breaks: Vec<_> =
        added.iter().map(|name| format!(".{name} is newly required")).collect();
    for rule in LOWER_BOUNDS.into_iter().chain(UPPER_BOUNDS).chain(OTHER_RULES).chain(["enum"]) {
        let before = &old[rule];
        let after = &new[rule];
        // The format of a number only repeats its bounds.
        if after.is_null() || (rule == "format" && new["type"] != "string") {
            continue;
        }
        if before.is_null() {
            breaks.push(format!(" has a new {rule}: {after}"));
        } else if (LOWER_BOUNDS.contains(&rule) && after.as_f64() > before.as_f64())
            || (UPPER_BOUNDS.contains(&rule) && after.as_f64() < before.as_f64())
            || (OTHER_RULES.contains(&rule) && after != before)
        {
            breaks.push(format!(" changed its {rule} from {before} to {after}"));
        }
    }
    breaks
}

fn lost_promises(old: &Value, new: &Value) -> Vec<String> {
    let mut optional = only_required_by(old, new);
    optional.retain(|name| !new["properties"][*name].is_null());
    let mut breaks: Vec<_> =
        optional.iter().map(|name| format!(".{name} may now be absent")).collect();
    if old["type"] == "string" && !old["format"].is_null() && old["format"] != new["format"] {
        breaks.push(format!(" lost the format {}", old["format"]));
    }
    breaks
}

fn only_required_by<'a>(schema: &'a Value, other: &Value) -> Vec<&'a str> {
    let required = items(&schema["required"]).iter();
    let only_here = required.filter(|name| !items(&other["required"]).contains(name));
    only_here.filter_map(Value::as_str).collect()
}

fn includes_type(wide: &Value, narrow: &Value) -> bool {
    wide["type"].is_null()
        || wide["type"] == narrow["type"]
        || (wide["type"] == "number" && narrow["type"] == "integer")
}

/// The alternatives that a schema allows, each with at most one type and without composition.
fn variants(document: &Value, schema: &Value) -> Vec<Value> {
    let mut rest = schema.as_object().cloned().unwrap_or_default();
    let choices: Vec<Value> = if rest.remove("$ref").is_some() {
        vec![resolve(document, schema).clone()]
    } else if let Some(choices) = rest.remove("oneOf").or_else(|| rest.remove("anyOf")) {
        items(&choices).to_vec()
    } else if let Some(parts) = rest.remove("allOf") {
        let parts = items(&parts).iter().flat_map(|part| variants(document, part));
        let objects = parts.filter(|part| part["type"] != "null");
        vec![objects.fold(json!({}), |whole, part| merged(whole, part.as_object().unwrap()))]
    } else if let Some(types) = schema["type"].as_array() {
        rest.remove("type");
        types.iter().map(|name| json!({"type": name})).collect()
    } else {
        return vec![Value::Object(rest)];
    };
    let choices = choices.iter().flat_map(|choice| variants(document, choice));
    choices.flat_map(|choice| variants(document, &merged(choice, &rest))).collect()
}

fn merged(mut schema: Value, keywords: &Map<String, Value>) -> Value {
    for (keyword, value) in keywords {
        match (&mut schema[keyword], value) {
            (Value::Object(properties), Value::Object(more)) => properties.extend(more.clone()),
            (Value::Array(names), Value::Array(more)) => names.extend_from_slice(more),
            (slot, _) => *slot = value.clone(),
        }
    }
    schema
}

/// What a `$ref` points to; any other value stands for itself.
pub fn resolve<'a>(document: &'a Value, value: &'a Value) -> &'a Value {
    value["$ref"].as_str().map_or(value, |target| document.pointer(&target[1..]).unwrap())
}

pub fn entries(object: &Value) -> impl Iterator<Item = (&String, &Value)> {
    object.as_object().into_iter().flatten()
}

pub fn items(array: &Value) -> &[Value] {
    array.as_array().map(Vec::as_slice).unwrap_or_default()
}
