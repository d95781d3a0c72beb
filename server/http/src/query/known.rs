//! Refuses unknown query parameters for every operation, including those without parameters.
//!
//! The API description is the single source for clients and for this check. **Invariant:** every
//! supported parameter is described.

use std::collections::HashMap;
use std::sync::Arc;

use axum::extract::{MatchedPath, Request, State};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use holdfast_api_types::language::Message;
use holdfast_api_types::message;
use holdfast_api_types::problem::{FieldError, Problem};
use http::Method;
use utoipa::openapi::path::{Operation, ParameterIn, PathItem};
use utoipa::openapi::{OpenApi, RefOr};

use super::pairs::{Pairs, is_known};

/// The parameters of every described operation.
#[derive(Debug, Clone, Default)]
pub struct Known(Arc<HashMap<String, Vec<OfMethod>>>);

/// A method and the parameters it takes.
type OfMethod = (Method, Vec<String>);

impl Known {
    pub fn of(document: &OpenApi) -> Self {
        let paths = document.paths.paths.iter();
        Self(Arc::new(paths.map(|(path, item)| (path.clone(), methods(item))).collect()))
    }

    /// For routes without a description.
    pub fn of_calls(calls: &[(&str, Method, &[&str])]) -> Self {
        let mut known: HashMap<String, Vec<(Method, Vec<String>)>> = HashMap::new();
        for (path, method, names) in calls {
            let names = names.iter().map(|name| (*name).to_owned()).collect();
            known.entry((*path).to_owned()).or_default().push((method.clone(), names));
        }
        Self(Arc::new(known))
    }

    /// The method and path of every route.
    pub fn routes(&self) -> impl Iterator<Item = (&Method, &str)> {
        self.0
            .iter()
            .flat_map(|(path, all)| all.iter().map(move |(method, _)| (method, path.as_str())))
    }

    /// Refuses a request with unknown query parameters; `path` as the description has it.
    pub fn check(&self, path: &str, request: &Request) -> Result<(), Problem> {
        let (Some(query), method) = (request.uri().query(), request.method()) else {
            return Ok(());
        };
        // The router answers other methods with 405.
        let call = self.0.get(path).and_then(|calls| calls.iter().find(|(one, _)| one == method));
        let Some((_, known)) = call else { return Ok(()) };
        // A handler that does not name `lang` does not read it either, so it is checked below.
        let is_named = |name: &str| known.iter().any(|one| one == name);
        if query.split('&').all(|pair| is_named(pair.split_once('=').map_or(pair, |it| it.0))) {
            return Ok(());
        }
        let pairs = Pairs::of(query);
        let unknown: Vec<FieldError> = pairs
            .names()
            .filter(|name| !is_known(name, known))
            .map(|name| FieldError::new(format!("?{name}"), "field.unknown", refusal(known)))
            .collect();
        if unknown.is_empty() {
            return pairs.check_language().map_err(super::refused);
        }
        Err(Problem::invalid(unknown))
    }
}

fn refusal(known: &[String]) -> Message {
    if known.is_empty() {
        return message!("is unknown; this operation has no parameters");
    }
    message!("is unknown; the parameters are `{names}`", names = known.join("`, `"))
}

fn methods(item: &PathItem) -> Vec<(Method, Vec<String>)> {
    [
        (Method::GET, &item.get),
        // The router answers HEAD if it answers GET.
        (Method::HEAD, &item.get),
        (Method::POST, &item.post),
        (Method::PUT, &item.put),
        (Method::PATCH, &item.patch),
        (Method::DELETE, &item.delete),
    ]
    .into_iter()
    .filter_map(|(method, operation)| Some((method, query_names(operation.as_ref()?))))
    .collect()
}

fn query_names(operation: &Operation) -> Vec<String> {
    let written = operation.parameters.iter().flatten().filter_map(|one| match one {
        RefOr::T(parameter) => Some(parameter),
        // Our description has no references here.
        RefOr::Ref(_) => None,
    });
    let in_query = written.filter(|one| one.parameter_in == ParameterIn::Query);
    in_query.map(|one| one.name.clone()).collect()
}

/// The check as a layer, for the operations listener.
pub async fn refuse_unknown(
    State(known): State<Known>,
    path: MatchedPath,
    request: Request,
    next: Next,
) -> Response {
    match known.check(path.as_str(), &request) {
        Ok(()) => next.run(request).await,
        Err(problem) => problem.into_response(),
    }
}
