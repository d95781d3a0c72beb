//! What stands around the content: navigation, the summary of errors, and the page of an error.

use std::fmt::Display;

use askama::filters::Safe;
use holdfast_api_types::principal::{Credential, Role};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::BookingId;

use crate::assets;
use crate::context::{Failure, OWN};
use crate::prelude::*;

/// An entry of a navigation.
pub struct Link {
    pub href: String,
    pub label: &'static str,
    pub is_current: bool,
}

#[derive(Template)]
#[template(path = "error.html")]
pub(crate) struct ErrorPage<'a> {
    pub ctx: &'a PageContext,
    pub problem: &'a Problem,
    pub back: Option<&'a str>,
}

/// What is wrong, at the top of a page that is shown again.
#[derive(Template)]
#[template(path = "summary.html")]
pub(crate) struct Summary<'a> {
    title: &'a str,
    detail: &'a str,
    /// The id of a field, if there is one, and the text.
    items: Vec<(Option<String>, String)>,
}

impl<'a> Summary<'a> {
    pub fn of(ctx: &PageContext, Failure { problem, shown, .. }: &'a Failure) -> Self {
        let shown = shown.lock();
        let errors = problem.errors.iter().enumerate().map(|(number, error)| {
            match shown.iter().find(|it| it.0 == number) {
                Some((_, id, label)) => (Some(id.clone()), format!("{label}: {}", error.detail)),
                None => (
                    None,
                    format!("{}: {}", error.pointer.trim_start_matches(['/', '?']), error.detail),
                ),
            }
        });
        let blockers = problem.blockers.iter().map(|it| match &it.night {
            Some(night) => (None, format!("{}: {}", ctx.day(night), it.detail)),
            None => (None, it.detail.clone()),
        });
        let (title, detail) = if problem.errors.is_empty() {
            (ctx.t("That did not work"), problem.detail.as_str())
        } else {
            (ctx.t("Please check what you entered"), "")
        };
        Self { title, detail, items: errors.chain(blockers).collect() }
    }
}

impl ErrorPage<'_> {
    fn title(&self) -> &str {
        if self.problem.code == OWN { self.ctx.t("That did not work") } else { &self.problem.title }
    }

    /// The link in a confirmation may be opened where another account is signed in.
    fn lookup(&self) -> Option<String> {
        let is_hidden = matches!(self.problem.status.as_u16(), 403 | 404);
        lookup_for(self.ctx.path()).filter(|_| is_hidden && self.ctx.can(Operation::LookUpBooking))
    }
}

/// The address of the form that mails a link to the booking at `path`.
pub(crate) fn lookup_for(path: &str) -> Option<String> {
    let id = path.strip_prefix("/bookings")?.split(['/', '?']).nth(1);
    let reference = id.and_then(|id| id.parse().ok()).map(BookingId::reference);
    Some(format!("/bookings/find?reference={}", reference.unwrap_or_default()))
}

impl PageContext {
    /// The address of a file in `assets/`.
    pub fn asset(&self, name: &str) -> &'static str {
        assets::address(name)
    }

    /// The element that loads a script after the page, in the order of the page.
    pub fn script(&self, name: &str) -> Safe<String> {
        let kind = if name.starts_with("vendor/") { "defer" } else { "type=\"module\"" };
        Safe(format!("<script {kind} src=\"{}\"></script>", self.asset(name)))
    }

    pub fn style(&self, name: &str) -> Safe<String> {
        Safe(format!("<link rel=\"stylesheet\" href=\"{}\">", self.asset(name)))
    }

    /// Whether `[mail]` is set up. If not, only mails about accounts are written, as files.
    pub fn sends_mail(&self) -> bool {
        self.state.settings.mail.is_some()
    }

    /// The address of a hotel's place on a street map.
    pub fn street_map(&self, hotel: &Hotel) -> String {
        let [lat, lon] = [hotel.draft.lat_e6, hotel.draft.lon_e6].map(|e6| f64::from(e6) / 1e6);
        format!("https://www.openstreetmap.org/?mlat={lat}&mlon={lon}#map=16/{lat}/{lon}")
    }

    pub fn role(&self) -> Option<Role> {
        self.user.as_ref().map(|user| user.principal.role)
    }

    /// Whether the user is an owner of their organisation.
    pub fn is_owner(&self) -> bool {
        self.user.as_ref().is_some_and(|user| match user.principal.credential {
            Credential::Session { is_owner, .. } => is_owner,
            Credential::Issuer { is_owner, .. } => is_owner && user.principal.role == Role::Partner,
            Credential::Token => user.principal.role == Role::Partner,
            _ => false,
        })
    }

    /// Whether this page is in the portal. Guests and hotels have some forms in common.
    pub fn is_portal(&self) -> bool {
        self.path().starts_with("/partner/")
    }

    /// Whether the user is a clerk or a viewer.
    pub fn is_limited(&self) -> bool {
        self.user.as_ref().is_some_and(|user| user.principal.assignment.is_some())
    }

    pub(crate) fn main_links(&self) -> Vec<Link> {
        let own = [("/bookings", self.t("My bookings")), ("/profile", self.t("Profile"))];
        let work = match self.role() {
            None | Some(Role::Agent) => {
                let bookings = own.into_iter().take(usize::from(self.is_visiting()));
                return self.links("", bookings.chain([("/partner", self.t("For hotels"))]));
            }
            Some(Role::Guest) => ("/partner", self.t("For hotels")),
            Some(Role::Partner) => ("/partner", self.t("Hotel portal")),
            Some(Role::Admin) => ("/admin", self.t("Console")),
        };
        self.links("", own.into_iter().chain([work]))
    }

    pub fn guest_links(&self) -> Vec<Link> {
        self.links(
            "",
            [
                ("/bookings", self.t("Bookings")),
                ("/waitlist", self.t("Waitlist")),
                ("/saved-searches", self.t("Saved searches")),
                ("/profile", self.t("Profile")),
            ],
        )
    }

    pub fn partner_links(&self) -> Vec<Link> {
        if !self.can(Operation::ListMembers) {
            return Vec::new();
        }
        let all = [
            ("", self.t("Hotels")),
            ("/promotions", self.t("Promotions")),
            ("/users", self.t("Users")),
        ];
        let owners = [("/keys", self.t("API keys")), ("/webhooks", self.t("Webhooks"))];
        self.links(
            "/partner",
            all.into_iter().chain(owners.into_iter().filter(|_| self.is_owner())),
        )
    }

    pub fn hotel_links(&self, hotel: impl Display) -> Vec<Link> {
        let manages = !self.is_limited();
        let all = [
            ("", self.t("Overview"), manages),
            ("/desk", self.t("Today"), true),
            ("/lists", self.t("Lists"), true),
            ("/calendar", self.t("Calendar"), true),
            ("/bookings", self.t("Bookings"), true),
            ("/reports", self.t("Reports"), self.can(Operation::GetSummaryReport)),
            ("/rooms", self.t("Rooms and rates"), manages),
            ("/photos", self.t("Photos"), manages),
            ("/blocks", self.t("Group blocks"), manages),
            ("/holds", self.t("Held rooms"), true),
            ("/waitlist", self.t("Waitlist"), manages),
            ("/import", self.t("Import"), manages),
        ];
        let offered = all
            .into_iter()
            .filter_map(|(path, label, is_offered)| is_offered.then_some((path, label)));
        self.links(&format!("/partner/hotels/{hotel}"), offered)
    }

    pub fn admin_links(&self) -> Vec<Link> {
        self.links(
            "/admin",
            [
                ("", self.t("Overview")),
                ("/hotels", self.t("Hotels")),
                ("/additions", self.t("Photos and rooms")),
                ("/bookings", self.t("Bookings")),
                ("/partners", self.t("Partners")),
                ("/users", self.t("Users")),
                ("/promotions", self.t("Promotions")),
                ("/taxes", self.t("Taxes")),
                ("/fx", self.t("Exchange rates")),
                ("/audit", self.t("Audit trail")),
                ("/health", self.t("Health")),
            ],
        )
    }

    /// The current one is the longest that this page's path begins with.
    fn links(
        &self,
        base: &str,
        all: impl IntoIterator<Item = (&'static str, &'static str)>,
    ) -> Vec<Link> {
        let link = |(path, label)| Link { href: [base, path].concat(), label, is_current: false };
        let mut links: Vec<Link> = all.into_iter().map(link).collect();
        let above = links.iter_mut().filter(|link| self.path().starts_with(&link.href));
        if let Some(link) = above.max_by_key(|link| link.href.len()) {
            link.is_current = true;
        }
        links
    }
}
