//! The table of the API's operations, and of who may use each.
//!
//! A row has the operation's name, its method and path, its [`Access`], the scopes of which an API
//! key needs one, and its [`Flag`]s. Rows are grouped by their tag in the API description.

use holdfast_api_types::principal::Scope::{
    self, AriRead, AriWrite, BookingsRead, BookingsWrite, CatalogueWrite,
};
use http::Method;

use super::{Access, Flag, Row};

macro_rules! operations {
    ($($tag:literal {
        $($name:ident: $method:ident $path:literal, $access:ident, $scopes:expr $(, $flag:ident)*;)*
    })*) => {
        /// An operation of the API. A page names the one whose work it does.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
        pub enum Operation {
            $($($name,)*)*
        }

        impl Operation {
            pub const ALL: &[Self] = &[$($(Self::$name,)*)*];

            pub fn method(self) -> Method {
                match self {
                    $($(Self::$name => Method::$method,)*)*
                }
            }

            pub(super) fn row(self) -> &'static Row {
                match self {
                    $($(Self::$name => &Row {
                        tag: $tag,
                        path: $path,
                        access: Access::$access,
                        scopes: &$scopes,
                        flags: &[$(Flag::$flag),*],
                    },)*)*
                }
            }
        }
    };
}

operations! {
    "guests" {
        SuggestDestinations: GET "/v1/destinations", Open, Scope::ALL;
        Search: GET "/v1/search", Anyone, Scope::ALL;
        GetAvailability: POST "/v1/availability", Anyone, Scope::ALL, Reads;
        ListStateLabels: GET "/v1/states", Open, [];
        GetOffers: GET "/v1/hotels/{id}/offers", Anyone, Scope::ALL;
        GetCalendar: GET "/v1/hotels/{id}/calendar", Anyone, Scope::ALL;
        ExplainStay: GET "/v1/hotels/{id}/explain", Anyone, Scope::ALL;
        FollowAvailability: GET "/v1/hotels/{id}/availability/stream", Open, [];
        CreateSavedSearch: POST "/v1/me/saved-searches", SignedIn, [], WhileSuspended;
        ListSavedSearches: GET "/v1/me/saved-searches", SignedIn, [];
        DeleteSavedSearch: DELETE "/v1/me/saved-searches/{id}", SignedIn, [], WhileSuspended;
        CreateHold: POST "/v1/holds", SignedIn, [BookingsWrite];
        CreateHolds: POST "/v1/holds/batch", SignedIn, [BookingsWrite];
        GetHold: GET "/v1/holds/{id}", SignedIn, [BookingsRead];
        ReleaseHold: DELETE "/v1/holds/{id}", SignedIn, [BookingsWrite], WhileSuspended;
        ExtendHold: POST "/v1/holds/{id}/extend", SignedIn, [BookingsWrite];
        ListPaymentMethods: GET "/v1/holds/{id}/payment-methods", SignedIn, [BookingsRead];
        AbandonPayment: DELETE "/v1/holds/{id}/payment", SignedIn, [BookingsWrite], WhileSuspended;
        JoinWaitlist: POST "/v1/waitlist", SignedIn, [BookingsWrite];
        ListWaitlistEntries: GET "/v1/waitlist", SignedIn, [BookingsRead];
        GetWaitlistEntry: GET "/v1/waitlist/{id}", SignedIn, [BookingsRead];
        LeaveWaitlist: DELETE "/v1/waitlist/{id}", SignedIn, [BookingsWrite], WhileSuspended;
        CreateBooking: POST "/v1/bookings", SignedIn, [BookingsWrite];
        CreateBookings: POST "/v1/bookings/batch", SignedIn, [BookingsWrite];
        LookUpBooking: POST "/v1/bookings/lookup", Open, [], WhileSuspended, Visitors;
        ListBookings: GET "/v1/bookings", SignedIn, [BookingsRead];
        GetBooking: GET "/v1/bookings/{id}", SignedIn, [BookingsRead];
        ChangeBooking: PATCH "/v1/bookings/{id}", SignedIn, [BookingsWrite], WhileSuspended;
        CancelBooking: DELETE "/v1/bookings/{id}", SignedIn, [BookingsWrite], WhileSuspended;
        ListRooms: GET "/v1/bookings/{id}/rooms", SignedIn, [BookingsRead];
        ChangeRoom: PATCH "/v1/bookings/{id}/rooms/{number}", SignedIn, [BookingsWrite], WhileSuspended;
        GiveUpRoom: DELETE "/v1/bookings/{id}/rooms/{number}", SignedIn, [BookingsWrite], WhileSuspended;
    }
    "partners" {
        CreateHotel: POST "/v1/hotels", Partners, [CatalogueWrite];
        ListHotels: GET "/v1/hotels", Partners, Scope::ALL;
        GetHotel: GET "/v1/hotels/{id}", Anyone, Scope::ALL;
        UpdateHotel: PUT "/v1/hotels/{id}", Managers, [CatalogueWrite];
        WithdrawChange: DELETE "/v1/hotels/{id}/change", Managers, [CatalogueWrite];
        SubmitHotel: POST "/v1/hotels/{id}/submit", Managers, [CatalogueWrite];
        CreateRoomType: POST "/v1/hotels/{id}/room-types", Managers, [CatalogueWrite];
        ListRoomTypes: GET "/v1/hotels/{id}/room-types", Managers, Scope::ALL;
        GetRoomType: GET "/v1/room-types/{id}", Managers, Scope::ALL;
        UpdateRoomType: PUT "/v1/room-types/{id}", Managers, [CatalogueWrite];
        DeleteRoomType: DELETE "/v1/room-types/{id}", Managers, [CatalogueWrite];
        CreateRatePlan: POST "/v1/room-types/{id}/rate-plans", Managers, [CatalogueWrite];
        ListRatePlans: GET "/v1/room-types/{id}/rate-plans", Managers, Scope::ALL;
        GetRatePlan: GET "/v1/rate-plans/{id}", Managers, Scope::ALL;
        UpdateRatePlan: PUT "/v1/rate-plans/{id}", Managers, [CatalogueWrite];
        DeleteRatePlan: DELETE "/v1/rate-plans/{id}", Managers, [CatalogueWrite];
        GetRatePlanHistory: GET "/v1/rate-plans/{id}/history", Managers, [AriRead];
        CreatePhoto: POST "/v1/hotels/{id}/photos", Managers, [CatalogueWrite];
        ListPhotos: GET "/v1/hotels/{id}/photos", Managers, Scope::ALL;
        GetPhoto: GET "/v1/photos/{id}", Managers, Scope::ALL;
        UpdatePhoto: PATCH "/v1/photos/{id}", Managers, [CatalogueWrite];
        DeletePhoto: DELETE "/v1/photos/{id}", Managers, [CatalogueWrite];
        CreatePromoCode: POST "/v1/promo-codes", Managers, [CatalogueWrite];
        ListPromoCodes: GET "/v1/promo-codes", Managers, Scope::ALL;
        GetPromoCode: GET "/v1/promo-codes/{code}", Managers, Scope::ALL;
        UpdatePromoCode: PUT "/v1/promo-codes/{code}", Managers, [CatalogueWrite];
        DeletePromoCode: DELETE "/v1/promo-codes/{code}", Managers, [CatalogueWrite];
        GetInventory: GET "/v1/hotels/{id}/inventory", Managers, [AriRead];
        CreateBlock: POST "/v1/hotels/{id}/blocks", Managers, [BookingsWrite];
        ListBlocks: GET "/v1/hotels/{id}/blocks", Managers, [BookingsRead];
        GetBlock: GET "/v1/blocks/{id}", Managers, [BookingsRead];
        UpdateBlock: PATCH "/v1/blocks/{id}", Managers, [BookingsWrite];
        ReleaseBlock: DELETE "/v1/blocks/{id}", Managers, [BookingsWrite];
        ListHotelBookings: GET "/v1/hotels/{id}/bookings", Managers, [BookingsRead];
        ListHotelHolds: GET "/v1/hotels/{id}/holds", Managers, [BookingsRead];
        ListHotelWaitlist: GET "/v1/hotels/{id}/waitlist", Managers, [BookingsRead];
        GetBookingHistory: GET "/v1/bookings/{id}/history", Managers, [BookingsRead];
        // Guests who have booked still arrive at a suspended organisation's hotels.
        CheckIn: POST "/v1/bookings/{id}/check-in", Managers, [BookingsWrite], WhileSuspended;
        CheckOut: POST "/v1/bookings/{id}/check-out", Managers, [BookingsWrite], WhileSuspended;
        ReportNoShow: POST "/v1/bookings/{id}/no-show", Managers, [BookingsWrite], WhileSuspended;
        UndoDeskStep: POST "/v1/bookings/{id}/undo", Managers, [BookingsWrite], WhileSuspended;
        ResendConfirmation: POST "/v1/bookings/{id}/confirmation", Managers, [BookingsWrite], WhileSuspended;
        EraseGuest: DELETE "/v1/bookings/{id}/guest", Managers, [BookingsWrite], WhileSuspended;
        GetPaymentSettings: GET "/v1/hotels/{id}/payment-settings", Managers, [];
        SetPaymentSettings: PUT "/v1/hotels/{id}/payment-settings", Managers, [], OwnersOnly, Sensitive;
        ListOpenPayments: GET "/v1/hotels/{id}/payments", Managers, [BookingsRead];
        ConfirmTransfer: POST "/v1/bookings/{id}/payment/confirm",
            Managers, [BookingsWrite], WhileSuspended;
        ClaimTransfer: POST "/v1/bookings/{id}/payment/claim",
            SignedIn, [BookingsWrite], WhileSuspended;
        RejectClaim: POST "/v1/bookings/{id}/payment/reject",
            Managers, [BookingsWrite], WhileSuspended;
        GetSlip: GET "/v1/bookings/{id}/payment/slip", SignedIn, [BookingsRead];
        RecordPayment: POST "/v1/bookings/{id}/payment/received",
            Managers, [BookingsWrite], WhileSuspended;
        RecordRefund: POST "/v1/bookings/{id}/payment/refunded",
            Managers, [BookingsWrite], WhileSuspended;
        GrantRefund: POST "/v1/bookings/{id}/refunds", Managers, [BookingsWrite], WhileSuspended;
        WriteOff: POST "/v1/bookings/{id}/payment/write-off",
            Managers, [BookingsWrite], WhileSuspended;
        ReversePaymentStep: POST "/v1/bookings/{id}/payment/steps/{n}/reverse",
            Managers, [BookingsWrite], WhileSuspended;
        GetDailyReport: GET "/v1/hotels/{id}/reports/daily", Managers, [BookingsRead];
        GetPaceReport: GET "/v1/hotels/{id}/reports/pace", Managers, [BookingsRead];
        GetSummaryReport: GET "/v1/hotels/{id}/reports/summary", Managers, [BookingsRead];
        // Each type of event has its own scope too.
        ListEvents: GET "/v1/events", Partners, [BookingsRead, AriRead];
    }
    "receipts" {
        IssueReceipt: POST "/v1/bookings/{id}/receipts", SignedIn, [BookingsWrite], WhileSuspended;
        ListBookingReceipts: GET "/v1/bookings/{id}/receipts", SignedIn, [BookingsRead];
        ListHotelReceipts: GET "/v1/hotels/{id}/receipts", Managers, [BookingsRead];
        GetReceipt: GET "/v1/receipts/{id}", SignedIn, [BookingsRead];
        VoidReceipt: POST "/v1/receipts/{id}/void", Managers, [BookingsWrite], WhileSuspended;
        GetSeller: GET "/v1/hotels/{id}/seller", Managers, Scope::ALL;
        SetSeller: PUT "/v1/hotels/{id}/seller", Managers, [CatalogueWrite];
    }
    "ari" {
        WriteAri: POST "/v1/ari", Partners, [AriWrite];
        ReadAri: GET "/v1/ari", Managers, [AriRead];
        GetAriDigest: GET "/v1/ari/digest", Managers, [AriRead];
        // A sender must be able to resume.
        GetAriSource: GET "/v1/ari/sources/{source}", Partners, [AriRead, AriWrite];
        EditCalendar: POST "/v1/hotels/{id}/calendar/edit", Partners, [AriWrite];
        UndoCalendarEdit: POST "/v1/hotels/{id}/calendar/undo", Partners, [AriWrite];
        RestoreCalendar: POST "/v1/hotels/{id}/calendar/restore", Managers, [AriWrite];
        UndoImport: POST "/v1/imports/{id}/undo", Managers, [AriWrite];
        CreateImport: POST "/v1/hotels/{id}/inventory/import", Managers, [AriWrite];
        ListImports: GET "/v1/hotels/{id}/imports", Managers, [AriRead, AriWrite];
        GetImport: GET "/v1/imports/{id}", Managers, [AriRead, AriWrite];
        GetImportReport: GET "/v1/imports/{id}/report", Managers, [AriRead, AriWrite];
        CreateUpload: POST "/v1/imports/uploads", Partners, [AriWrite];
        SendUpload: PUT "/v1/uploads/{token}", Open, [];
    }
    "admins" {
        GetOverview: GET "/v1/admin/overview", Admins, [];
        SearchAudit: GET "/v1/admin/audit", Admins, [];
        ListUsers: GET "/v1/admin/users", Admins, [];
        LockUser: POST "/v1/admin/users/{id}/lock", Admins, [];
        UnlockUser: POST "/v1/admin/users/{id}/unlock", Admins, [];
        FindBookings: GET "/v1/admin/bookings", Admins, [];
        CreateAgentKey: POST "/v1/admin/agent-keys", Admins, [], Sensitive;
        ListAgentKeys: GET "/v1/admin/agent-keys", Admins, [];
        RevokeAgentKey: DELETE "/v1/admin/agent-keys/{id}", Admins, [];
        ListAllHotels: GET "/v1/admin/hotels", Admins, [];
        ApproveHotel: POST "/v1/admin/hotels/{id}/approve", Admins, [];
        ReturnHotel: POST "/v1/admin/hotels/{id}/return", Admins, [];
        SuspendHotel: POST "/v1/admin/hotels/{id}/suspend", Admins, [];
        TransferHotel: POST "/v1/admin/hotels/{id}/transfer", Admins, [], Sensitive;
        ListChanges: GET "/v1/admin/changes", Admins, [];
        ApproveChange: POST "/v1/admin/changes/{id}/approve", Admins, [];
        ReturnChange: POST "/v1/admin/changes/{id}/return", Admins, [];
        ListAdditions: GET "/v1/admin/additions", Admins, [];
        ApproveAddition: POST "/v1/admin/additions/{id}/approve", Admins, [];
        TakeDownAddition: POST "/v1/admin/additions/{id}/take-down", Admins, [];
        ListPartners: GET "/v1/admin/partners", Admins, [];
        ApprovePartner: POST "/v1/admin/partners/{id}/approve", Admins, [];
        SuspendPartner: POST "/v1/admin/partners/{id}/suspend", Admins, [];
        GetTaxes: GET "/v1/admin/taxes/{province}", Admins, [];
        SetTaxes: PUT "/v1/admin/taxes/{province}", Admins, [];
        GetFxRates: GET "/v1/admin/fx", Admins, [];
        SetFxRates: PUT "/v1/admin/fx", Admins, [];
        ListDeadLetters: GET "/v1/admin/dead-letters", Admins, [];
        RetryDeadLetters: POST "/v1/admin/dead-letters/retry", Admins, [];
        ListManualRefunds: GET "/v1/admin/refunds", Admins, [];
        ListClaims: GET "/v1/admin/claims", Admins, [];
        ListPaymentDifferences: GET "/v1/admin/payments/differences", Admins, [];
        GetHoldings: GET "/v1/admin/payments/holdings", Admins, [];
        EndPaymentStep: POST "/v1/admin/bookings/{id}/payment/end", Admins, [];
        ReceiveProviderWebhook: POST "/v1/payments/webhooks/{provider}", Open, [];
    }
    "identity" {
        GetSigningKeys: GET "/.well-known/jwks.json", Open, [];
        Register: POST "/v1/auth/register", Open, [], WhileSuspended, OwnAccounts;
        SignIn: POST "/v1/auth/token", Open, [], WhileSuspended, OwnAccounts;
        BeginVisit: POST "/v1/auth/guest", Open, [], WhileSuspended, Visitors;
        RefreshTokens: POST "/v1/auth/refresh", Open, [], WhileSuspended, OwnAccounts;
        SignOut: POST "/v1/auth/logout", Anyone, [], WhileSuspended, Visitors;
        ChangePassword: POST "/v1/auth/password/change", SignedIn, [], WhileSuspended, OwnAccounts;
        RequestPasswordReset: POST "/v1/auth/password/forgot",
            Open, [], WhileSuspended, OwnAccounts;
        ResetPassword: POST "/v1/auth/password/reset", Open, [], WhileSuspended, OwnAccounts;
        VerifyEmail: POST "/v1/auth/email/verify", Open, [], WhileSuspended, OwnAccounts;
        ResendVerification: POST "/v1/auth/email/resend", SignedIn, [], WhileSuspended, OwnAccounts;
        // Users from before a switch to an external issuer still get mails about prices.
        Unsubscribe: POST "/v1/auth/email/unsubscribe", Open, [], WhileSuspended;
        GetProfile: GET "/v1/me", SignedIn, [];
        UpdateProfile: PATCH "/v1/me", SignedIn, [], WhileSuspended;
        ChangeEmail: POST "/v1/me/email", SignedIn, [], WhileSuspended, OwnAccounts;
        EraseAccount: DELETE "/v1/me", SignedIn, [], WhileSuspended, Sensitive;
        ExportAccount: GET "/v1/me/export", SignedIn, [];
        BeginTotp: POST "/v1/me/totp", SignedIn, [], WhileSuspended, OwnAccounts;
        EnableTotp: POST "/v1/me/totp/enable", SignedIn, [], WhileSuspended, OwnAccounts;
        DisableTotp: POST "/v1/me/totp/disable", SignedIn, [], WhileSuspended, OwnAccounts;
        ListSessions: GET "/v1/me/sessions", SignedIn, [];
        EndSession: DELETE "/v1/me/sessions/{id}", SignedIn, [], WhileSuspended;
    }
    "organisations" {
        CreatePartner: POST "/v1/partner", Guests, [];
        GetPartner: GET "/v1/partner", Partners, [];
        ListMembers: GET "/v1/partner/users", Partners, [];
        UpdateMember: PATCH "/v1/partner/users/{id}", Partners, [], OwnersOnly, WhileSuspended, Sensitive;
        RemoveMember: DELETE "/v1/partner/users/{id}", Partners, [], OwnersOnly, WhileSuspended, Sensitive;
        CreateInvitation: POST "/v1/partner/invitations", Partners, [], OwnersOnly, Sensitive;
        ListInvitations: GET "/v1/partner/invitations", Partners, [], OwnersOnly;
        WithdrawInvitation: DELETE "/v1/partner/invitations/{id}",
            Partners, [], OwnersOnly, WhileSuspended;
        AcceptInvitation: POST "/v1/auth/invitations/{token}/accept",
            Anyone, [], WhileSuspended;
        CreateApiKey: POST "/v1/partner/api-keys", Partners, [], OwnersOnly, Sensitive;
        ListApiKeys: GET "/v1/partner/api-keys", Partners, [], OwnersOnly;
        RevokeApiKey: DELETE "/v1/partner/api-keys/{id}", Partners, [], OwnersOnly, WhileSuspended;
    }
    "webhooks" {
        CreateWebhook: POST "/v1/webhooks", Partners, [], OwnersOnly, Sensitive;
        ListWebhooks: GET "/v1/webhooks", Partners, [], OwnersOnly;
        GetWebhook: GET "/v1/webhooks/{id}", Partners, [], OwnersOnly;
        UpdateWebhook: PATCH "/v1/webhooks/{id}", Partners, [], OwnersOnly, Sensitive;
        DeleteWebhook: DELETE "/v1/webhooks/{id}", Partners, [], OwnersOnly, WhileSuspended;
        RotateWebhookSecret: POST "/v1/webhooks/{id}/rotate-secret", Partners, [], OwnersOnly;
        TestWebhook: POST "/v1/webhooks/{id}/test", Partners, [], OwnersOnly;
        ListDeliveries: GET "/v1/webhooks/{id}/deliveries", Partners, [], OwnersOnly;
        Redeliver: POST "/v1/webhooks/{id}/deliveries/{delivery}/redeliver",
            Partners, [], OwnersOnly;
    }
}
