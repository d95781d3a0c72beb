//! What the mirror knows of a table, and the statements that merge staged rows into it.
//!
//! In all statements, `t` is the table and `s` its staging table.

/// A table of the mirror.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Table {
    pub name: &'static str,
    /// Names and types.
    pub columns: &'static [(&'static str, &'static str)],
    /// The migrations after the third that appended columns, in order, each with its first column.
    pub added: &'static [(i64, &'static str)],
    /// This many of the first columns are the primary key.
    pub key: usize,
    /// This many of the first columns name the rows that are deleted together.
    pub unit: usize,
    /// Which rows of `t` the engine must have; the others are history.
    pub current: &'static str,
    /// How full the pages of a partition get, in per cent.
    pub fillfactor: u8,
    /// Whether a snapshot's rows come in the order of the first column, and no two chunks share a
    /// value of it.
    pub is_sorted: bool,
}

/// What to do with a row. A batch does it in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Action {
    /// The row has only the columns of [`Table::unit`].
    Delete,
    /// The row is known to be new, so it needs no staging.
    Insert,
    Upsert,
    /// Updates the columns that are not null.
    Patch,
}

/// Declares a [`Table`], and a method of `Rows` that adds a row to it. `month` picks its partition.
macro_rules! table {
    (
        $table:ident { $($field:ident: $setting:expr),* }
        fn $add:ident($($argument:ident: $of:ty),*) $(, month = $month:expr)?;
        $($column:ident: $type:ident = $value:expr,)+
    ) => {
        #[allow(clippy::needless_update, reason = "some tables set every field")]
        pub static $table: $crate::table::Table = $crate::table::Table {
            columns: &[$((stringify!($column), $crate::binary::$type::NAME)),+],
            $($field: $setting,)*
            ..$crate::table::Table::USUAL
        };

        impl $crate::rows::Rows {
            pub fn $add(&mut self, action: $crate::table::Action, $($argument: $of),*) {
                $(self.cover(&$table, $month);)?
                let mut columns = $table.at(self.version).columns.iter();
                let out = self.begin(&$table, action);
                $(if columns.next().is_some() {
                    $crate::binary::Fits::<$crate::binary::$type>::put(&$value, out);
                })+
            }
        }
    };
}
pub(crate) use table;

impl Table {
    pub const USUAL: Self = Self {
        name: "",
        columns: &[],
        added: &[],
        key: 1,
        unit: 1,
        current: "true",
        fillfactor: 100,
        is_sorted: false,
    };

    /// The table as this migration leaves it.
    pub fn at(&self, version: i64) -> Self {
        let next = self.added.iter().find(|(migration, _)| *migration > version);
        let end = next.and_then(|(_, first)| self.columns.iter().position(|it| it.0 == *first));
        Self { columns: &self.columns[..end.unwrap_or(self.columns.len())], ..*self }
    }

    /// `false` before the migration that creates it.
    pub fn exists(&self) -> bool {
        !self.columns.is_empty()
    }

    /// The number of columns in a row for this action.
    pub fn width(&self, action: Action) -> usize {
        if action == Action::Delete { self.unit } else { self.columns.len() }
    }

    /// The first columns with commas between them, each in place of `#` in a pattern.
    pub fn first(&self, count: usize, pattern: &str) -> String {
        list(&self.columns[..count], pattern)
    }

    /// The same for all columns.
    pub fn all(&self, pattern: &str) -> String {
        list(self.columns, pattern)
    }

    fn values(&self, pattern: &str) -> String {
        list(&self.columns[self.key..], pattern)
    }

    /// The condition that `t` and `s` agree in the first columns.
    pub fn matches(&self, count: usize) -> String {
        format!("({}) = ({})", self.first(count, "t.#"), self.first(count, "s.#"))
    }

    /// Creates an empty temporary table with the declared types.
    pub fn temporary(&self, prefix: &str) -> String {
        let column = |&(name, of): &(&str, &str)| {
            format!("{name} {of}{}", if of == "text" { " COLLATE \"C\"" } else { "" })
        };
        let columns: Vec<_> = self.columns.iter().map(column).collect();
        format!("CREATE TEMPORARY TABLE {prefix}{} ({});", self.name, columns.join(", "))
    }

    /// Applies the staged rows, and empties the staging table.
    pub fn merge(&self, action: Action) -> String {
        let name = self.name;
        let all = self.all("#");
        let statement = match action {
            Action::Delete => {
                format!(
                    "DELETE FROM {name} t USING stage_{name} s WHERE {}",
                    self.matches(self.unit)
                )
            }
            Action::Insert | Action::Upsert => format!(
                "INSERT INTO {name} ({all}) TABLE stage_{name} ON CONFLICT ({}) DO UPDATE SET {}",
                self.first(self.key, "#"),
                self.values("# = excluded.#"),
            ),
            Action::Patch => format!(
                "UPDATE {name} t SET {} FROM stage_{name} s WHERE {}",
                self.values("# = coalesce(s.#, t.#)"),
                self.matches(self.key),
            ),
        };
        format!("{statement}; TRUNCATE stage_{name}")
    }

    /// Creates the temporary table of the rows that differ.
    pub fn begin_comparison(&self) -> String {
        let name = self.name;
        format!(
            "CREATE TEMPORARY TABLE differing_{name} (LIKE stage_{name}, is_gone bool, is_new bool)"
        )
    }

    /// Notes where the staged rows differ from those of the table that meet the condition `among`,
    /// and empties the staging table.
    pub fn compare(&self, among: &str) -> String {
        let Self { name, current, .. } = self;
        let same_key = self.matches(self.key);
        let key = self.first(self.key, "coalesce(s.#, t.#)");
        let (old, new) = (self.values("t.#"), self.values("s.#"));
        let (is_gone, is_new) = (self.first(1, "s.# IS NULL"), self.first(1, "t.# IS NULL"));
        // One pass over both tables finds them. Usually they are few.
        format!(
            "INSERT INTO differing_{name} SELECT {key}, {new}, {is_gone}, {is_new}
             FROM stage_{name} s FULL JOIN (SELECT * FROM {name} WHERE {among}) t ON {same_key}
             WHERE CASE WHEN {is_gone} THEN {current} ELSE {is_new} OR ({old}) IS DISTINCT FROM ({new}) END;
             TRUNCATE stage_{name}"
        )
    }

    /// Writes the rows that differ. One that has become history since its comparison is not deleted.
    pub fn replace(&self) -> String {
        let Self { name, current, .. } = self;
        let all = self.all("#");
        let same_key = self.matches(self.key);
        let set = self.values("# = s.#");
        format!(
            "ANALYZE differing_{name};
             DELETE FROM {name} t USING differing_{name} s WHERE is_gone AND {same_key} AND ({current});
             UPDATE {name} t SET {set} FROM differing_{name} s WHERE NOT (is_gone OR is_new) AND {same_key};
             INSERT INTO {name} ({all}) SELECT {all} FROM differing_{name} WHERE is_new;
             DROP TABLE differing_{name}"
        )
    }
}

fn list(columns: &[(&str, &str)], pattern: &str) -> String {
    columns.iter().map(|(name, _)| pattern.replace('#', name)).collect::<Vec<_>>().join(", ")
}
