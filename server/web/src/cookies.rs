//! The cookies of the pages. **Invariant:** no script can read one, and other sites' forms send none.

use http::{HeaderMap, HeaderValue, header};

#[derive(Debug, Clone, Copy)]
pub enum Cookie {
    /// The secret of a session. The API does not accept it.
    Session,
    /// Random; the forms of a browser that is not signed in are bound to it.
    Browser,
    Language,
    /// The signed message for the next page.
    Notice,
    /// The log position of this browser's last write.
    Written,
    /// The id of the hold that this browser has seen last.
    Held,
    /// The token of a guest without an account.
    Visitor,
    /// The mailed token of the booking that this browser has opened last.
    Booking,
    /// The parts of an encrypted session of the external issuer.
    Tokens1,
    Tokens2,
    Tokens3,
}

pub const TOKEN_PARTS: [Cookie; 3] = [Cookie::Tokens1, Cookie::Tokens2, Cookie::Tokens3];

/// The cookies of one site.
#[derive(Debug, Clone, Copy)]
pub struct Jar {
    /// The site has TLS. Its cookies then have the prefix that keeps other hosts from setting them.
    pub is_secure: bool,
}

impl Cookie {
    const fn name(self) -> &'static str {
        match self {
            Self::Session => "session",
            Self::Browser => "browser",
            Self::Language => "lang",
            Self::Notice => "notice",
            Self::Written => "written",
            Self::Held => "held",
            Self::Visitor => "visitor",
            Self::Booking => "booking",
            Self::Tokens1 => "tokens1",
            Self::Tokens2 => "tokens2",
            Self::Tokens3 => "tokens3",
        }
    }
}

impl Jar {
    const fn prefix(self) -> &'static str {
        if self.is_secure { "__Host-holdfast_" } else { "holdfast_" }
    }

    pub fn get(self, request: &HeaderMap, cookie: Cookie) -> Option<&str> {
        let lines = request.get_all(header::COOKIE).iter().filter_map(|line| line.to_str().ok());
        lines.flat_map(|line| line.split(';')).find_map(|pair| {
            pair.trim().strip_prefix(self.prefix())?.strip_prefix(cookie.name())?.strip_prefix('=')
        })
    }

    pub fn set(self, reply: &mut HeaderMap, cookie: Cookie, value: &str, kept_s: u64) {
        let prefix = self.prefix();
        let name = cookie.name();
        let secure = if self.is_secure { "; Secure" } else { "" };
        let line = format!(
            "{prefix}{name}={value}; Max-Age={kept_s}; Path=/; HttpOnly; SameSite=Lax{secure}"
        );
        if let Ok(line) = HeaderValue::try_from(line) {
            reply.append(header::SET_COOKIE, line);
        }
    }

    /// Whether a reply sets or removes the cookie.
    pub fn is_set(self, reply: &HeaderMap, cookie: Cookie) -> bool {
        let start = format!("{}{}=", self.prefix(), cookie.name());
        let lines = reply.get_all(header::SET_COOKIE);
        lines.iter().any(|line| line.as_bytes().starts_with(start.as_bytes()))
    }

    pub fn remove(self, reply: &mut HeaderMap, cookie: Cookie) {
        self.set(reply, cookie, "", 0);
    }
}
